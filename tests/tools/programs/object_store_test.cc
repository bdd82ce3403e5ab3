// The object store, request by request. tests/programs/servers/object_store/s3_client.py tries it with a real client.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <string>
#include <variant>

#include "absl/strings/escaping.h"
#include "tools/programs/s3/digests.h"
#include "tools/programs/s3/store.h"
#include "tools/programs/s3/xml.h"

namespace object_store_test {
namespace {

namespace http = tools::programs::http;
namespace s3 = tools::programs::s3;
using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;
using Fields = std::map<std::string, std::string>;

constexpr const char* kETagOfAbc = "\"900150983cd24fb0d6963f7d28e17f72\"";
constexpr const char* kNow = "Sun, 09 Sep 2001 01:46:40 GMT";
constexpr const char* kEarlier = "Sun, 09 Sep 2001 01:46:39 GMT";

// The texts of all such elements, with spaces between them.
std::string All(const std::string& name, const std::string& xml) {
  const std::string start = "<" + name + ">";
  std::string texts;
  for (std::size_t at = xml.find(start); at != std::string::npos; at = xml.find(start, at)) {
    at += start.size();
    texts.append(texts.empty() ? "" : " ").append(xml, at, xml.find('<', at) - at);
  }
  return texts;
}

std::string Part(int number, const std::string& data) {
  return "<Part><PartNumber>" + std::to_string(number) + "</PartNumber><ETag>&#34;" +
         absl::BytesToHexString(s3::Md5(data)) + "&quot;</ETag></Part>";
}

struct ObjectStore : testing::Test {
  s3::Store store{"s3", {"photos"}};

  // An unsupported request gives status 0, and the operation as the body.
  http::Message Ask(const std::string& method, const std::string& target, Fields fields = {},
                    const std::string& body = "") {
    fields.emplace("content-length", std::to_string(body.size()));
    auto served = store.Serve({.method = method, .target = target, .fields = fields, .body = body},
                              std::chrono::milliseconds(1'000'000'000'500));
    if (const auto* lack = std::get_if<s3::Unsupported>(&served)) return {.body = lack->operation};
    http::Reader reader(http::Reader::Of::kResponses, s3::kMostBodyBytes);
    if (method == "HEAD") reader.ExpectNoBody();
    http::Message response = reader.Read(std::get<std::string>(served)).value();
    EXPECT_EQ(std::get<std::string>(served), "");
    return response;
  }
  // The status and the code of the error, or the unsupported operation.
  std::string Try(const std::string& method, const std::string& target, const Fields& fields = {},
                  const std::string& body = "") {
    const http::Message response = Ask(method, target, fields, body);
    const std::string code = All("Code", response.body);
    return response.status == 0 ? response.body : std::to_string(response.status) + (code.empty() ? "" : " " + code);
  }
  void Put(const std::string& key, const std::string& body = "abc") {
    ASSERT_EQ(Try("PUT", "/photos/" + key, {}, body), "200");
  }
  std::string Get(const std::string& target) { return Ask("GET", target).body; }
  std::string DeleteMany(const std::string& body) {
    return Try("POST", "/photos?delete", {{"content-md5", absl::Base64Escape(s3::Md5(body))}}, body);
  }
};

TEST(ObjectStoreDigests, MatchThePublishedValues) {
  const auto md5 = [](const std::string& data) { return absl::BytesToHexString(s3::Md5(data)); };  // RFC 1321 §A.5
  EXPECT_EQ(md5(""), "d41d8cd98f00b204e9800998ecf8427e");
  EXPECT_EQ(md5("message digest"), "f96b697d7cb7938d525a2f31aaf161d0");
  EXPECT_EQ(md5("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"), "d174ab98d277d9f5a5611c2c9f419d9f");
  EXPECT_EQ(md5("12345678901234567890123456789012345678901234567890123456789012345678901234567890"),
            "57edf4a22be3c955ac49da2e2107b67a");
  const auto check = [](const char* field) { return absl::BytesToHexString(*s3::DigestFor(field, "123456789")); };
  EXPECT_EQ(check("x-amz-checksum-crc32"), "cbf43926");
  EXPECT_EQ(check("x-amz-checksum-crc32c"), "e3069283");
  EXPECT_EQ(check("x-amz-checksum-crc64nvme"), "ae8b14860a799888");
}

TEST(ObjectStoreXml, ReadsReferencesAndRejectsMalformedDocuments) {
  const auto root =
      s3::xml::Read("<?xml?><a x='1'><!-- > --><c/><b>&lt;&#233;&#x20AC;&#x1F600;<![CDATA[<&]]></b></a>\n");
  EXPECT_EQ(root.value().TextOf("b"), "<é€😀<&");
  EXPECT_EQ(s3::xml::Read(std::string("<a>b\0c</a>", 10)).value().text, std::string("b\0c", 3));
  for (const char* bad : {"", "<a>", "</a>", "<a></b>", "<a/><a/>", "<a>&x;</a>", "<a>&#x110000;</a>", "<a></a",
                          "<!DOCTYPE a><a/>", "<a><a><a><a><a><a><a><a><a/></a></a></a></a></a></a></a></a>"})
    EXPECT_FALSE(s3::xml::Read(bad)) << bad;
  EXPECT_EQ(s3::xml::Leaf("a", "<&\r"), "<a>&lt;&amp;&#13;</a>");
}

TEST_F(ObjectStore, ABucketIsDeletedOnlyWhenEmpty) {
  EXPECT_EQ(Try("HEAD", "/logs"), "404");
  EXPECT_EQ(Try("PUT", "/Logs"), "400 InvalidBucketName");
  EXPECT_EQ(Try("PUT", "/logs"), "200");
  EXPECT_EQ(All("Name", Get("/")), "logs photos");
  EXPECT_EQ(Try("PUT", "/logs/a"), "200");
  EXPECT_EQ(Try("PUT", "/logs/"), "200");
  EXPECT_EQ(Try("DELETE", "/logs"), "409 BucketNotEmpty");
  EXPECT_EQ(Try("DELETE", "/logs/a"), "204");
  EXPECT_EQ(Try("POST", "/logs/a?uploads"), "200");
  EXPECT_EQ(Try("DELETE", "/logs"), "204");
  EXPECT_EQ(Try("GET", "/logs?location"), "404 NoSuchBucket");
}

TEST_F(ObjectStore, AnObjectKeepsItsMetadataUnderBothStylesOfAddress) {
  Ask("PUT", "/a%20b/c", {{"host", "photos.s3:9000"}, {"content-type", "text/plain"}, {"x-amz-meta-by", "me"}}, "abc");
  const http::Message head = Ask("HEAD", "/photos/a%20b%2Fc", {{"host", "s3:9000"}});
  EXPECT_EQ(head.fields, (Fields{{"accept-ranges", "bytes"},
                                 {"content-length", "3"},
                                 {"content-type", "text/plain"},
                                 {"date", kNow},
                                 {"etag", kETagOfAbc},
                                 {"last-modified", kNow},
                                 {"x-amz-meta-by", "me"}}));
}

TEST_F(ObjectStore, RejectsMalformedAndOversizedRequests) {
  for (const char* target : {"/photos/%", "/photos/%4", "/photos/%zz", "/photos?prefix=%-1", "*"})
    EXPECT_EQ(Try("GET", target), "400 InvalidURI") << target;
  Put(std::string(1024, 'k'));
  EXPECT_EQ(Try("PUT", "/photos/" + std::string(1025, 'k')), "400 KeyTooLongError");
  EXPECT_EQ(Try("PUT", "/photos/a", {{"x-amz-meta-a", std::string(2048, 'v')}}), "400 MetadataTooLarge");
  EXPECT_EQ(Try("PUT", "/photos/a", {{"content-md5", "1B2M2Y8AsgTpgAmY7PhCfg=="}}, "abc"), "400 BadDigest");
  EXPECT_EQ(Try("PUT", "/photos/a", {{"content-md5", "abcd"}}), "400 InvalidDigest");
  EXPECT_THAT(std::get<std::string>(store.Serve({.method = "PUT", .target = "/photos/a"}, {})),
              StartsWith("HTTP/1.1 411"));
  EXPECT_EQ(Try("GET", "/photos/a"), "404 NoSuchKey");
}

TEST_F(ObjectStore, DecodesChunksAndChecksTheirTrailer) {
  const Fields fields = {{"x-amz-content-sha256", "STREAMING-UNSIGNED-PAYLOAD-TRAILER"},
                         {"x-amz-decoded-content-length", "9"},
                         {"content-encoding", "aws-chunked,gzip"}};
  const auto put = [&](const std::string& body) { return Try("PUT", "/photos/a", fields, body); };
  EXPECT_EQ(put("9\r\n123456789\r\n0\r\nx-amz-checksum-crc32:y/Q5Jg==\r\n\r\n"), "200");
  EXPECT_EQ(put("4;chunk-signature=1\r\n1234\r\n5;chunk-signature=2\r\n56789\r\n0;chunk-signature=3\r\n"
                "x-amz-checksum-crc32c:4waSgw==\n\r\nx-amz-trailer-signature:4\r\n\r\n"),
            "200");
  EXPECT_EQ(put("9\r\n023456789\r\n0\r\nx-amz-checksum-crc32:y/Q5Jg==\r\n\r\n"), "400 BadDigest");
  for (const char* bad : {"", "9\r\n1234", "9\r\n123456789\r\n", "9\r\n1234567890\r\n0\r\n\r\n", "1\r\n1\r\n0\r\n\r\n"})
    EXPECT_EQ(put(bad), "400 IncompleteBody") << bad;
  EXPECT_EQ(Get("/photos/a"), "123456789");
  EXPECT_EQ(Ask("HEAD", "/photos/a").Field("content-encoding"), "gzip");
}

TEST_F(ObjectStore, ServesOneRange) {
  Put("a", "0123456789");
  const auto range = [&](const std::string& bytes) {
    const http::Message response = Ask("GET", "/photos/a", {{"range", "bytes=" + bytes}});
    return std::to_string(response.status) + " " + response.body + " " + std::string(response.Field("content-range"));
  };
  EXPECT_EQ(range("2-4"), "206 234 bytes 2-4/10");
  EXPECT_EQ(range("8-"), "206 89 bytes 8-9/10");
  EXPECT_EQ(range("9-18446744073709551615"), "206 9 bytes 9-9/10");
  EXPECT_EQ(range("-3"), "206 789 bytes 7-9/10");
  EXPECT_EQ(range("-30"), "206 0123456789 bytes 0-9/10");
  for (const char* ignored : {"4-2", "0-1,3-4", "5", "-"}) EXPECT_EQ(range(ignored), "200 0123456789 ");
  for (const char* outside : {"10-", "10-20", "-0"}) EXPECT_THAT(range(outside), StartsWith("416"));
}

TEST_F(ObjectStore, ConditionsOnTheETagOverrideThoseOnTheDate) {
  Put("a");
  EXPECT_EQ(Try("GET", "/photos/a", {{"if-match", "\"other\""}}), "412 PreconditionFailed");
  EXPECT_EQ(Try("GET", "/photos/a", {{"if-unmodified-since", kEarlier}}), "412 PreconditionFailed");
  EXPECT_EQ(Try("GET", "/photos/a", {{"if-unmodified-since", kEarlier}, {"if-match", kETagOfAbc}}), "200");
  EXPECT_EQ(Try("GET", "/photos/a", {{"if-modified-since", kNow}}), "304");
  EXPECT_EQ(Try("GET", "/photos/a", {{"if-modified-since", kEarlier}}), "200");
  EXPECT_EQ(Try("GET", "/photos/a", {{"if-modified-since", kEarlier}, {"if-none-match", kETagOfAbc}}), "304");
}

TEST_F(ObjectStore, OnlyOneOfTwoConditionalWritersWins) {
  EXPECT_EQ(Try("PUT", "/photos/a", {{"if-match", kETagOfAbc}}), "404 NoSuchKey");
  EXPECT_EQ(Try("PUT", "/photos/a", {{"if-none-match", "*"}}, "abc"), "200");
  EXPECT_EQ(Try("PUT", "/photos/a", {{"if-none-match", "*"}}, "late"), "412 PreconditionFailed");
  EXPECT_EQ(Try("PUT", "/photos/a", {{"if-match", kETagOfAbc}}, "next"), "200");
  EXPECT_EQ(Try("PUT", "/photos/a", {{"if-match", kETagOfAbc}}, "late"), "412 PreconditionFailed");
  EXPECT_EQ(Get("/photos/a"), "next");
}

TEST_F(ObjectStore, ACopyOutlivesItsSource) {
  Put("a%26");
  EXPECT_EQ(Try("PUT", "/photos/b", {{"x-amz-copy-source", "/photos/a%26"}}), "200");
  EXPECT_EQ(Try("PUT", "/photos/b", {{"x-amz-copy-source", "photos/b"}}), "400 InvalidRequest");
  EXPECT_EQ(Try("PUT", "/photos/b", {{"x-amz-copy-source", "photos"}}), "400 InvalidArgument");
  EXPECT_EQ(Try("PUT", "/photos/b", {{"x-amz-copy-source", "photos/c"}}), "404 NoSuchKey");
  EXPECT_EQ(DeleteMany("<Delete><Object><Key>b</Key></Object><Object/></Delete>"), "400 MalformedXML");
  EXPECT_EQ(Try("POST", "/photos?delete", {}, "<Delete><Object><Key>b</Key></Object></Delete>"), "400 InvalidRequest");
  EXPECT_EQ(DeleteMany("<Delete><Object><Key>a&amp;</Key></Object></Delete>"), "200");
  EXPECT_EQ(All("Key", Get("/photos")), "b");
  EXPECT_EQ(Get("/photos/b"), "abc");
}

TEST_F(ObjectStore, ACommonPrefixAppearsOnOnePageOnly) {
  for (const char* key : {"a/1", "a/%FF", "b%20c", "d/1", "d/2"}) Put(key);
  const std::string first = Get("/photos?delimiter=/&max-keys=1");
  EXPECT_EQ(All("Prefix", first), "a/");
  EXPECT_EQ(All("NextMarker", first), "a/");
  const std::string second = Get("/photos?delimiter=/&max-keys=2&marker=a/&encoding-type=url");
  EXPECT_EQ(All("Key", second), "b%20c");
  EXPECT_EQ(All("Prefix", second), "d/");
  EXPECT_EQ(All("IsTruncated", second), "false");
  EXPECT_EQ(All("Key", Get("/photos?list-type=2&prefix=d/&start-after=d/1")), "d/2");
  EXPECT_EQ(All("Key", Get("/photos?list-type=2&prefix=b+")), "b c");
  EXPECT_EQ(All("IsTruncated", Get("/photos?max-keys=0")), "false");
  for (const char* bad : {"max-keys=-1", "encoding-type=hex", "list-type=3", "list-type=2&continuation-token=a"})
    EXPECT_EQ(Try("GET", std::string("/photos?") + bad), "400 InvalidArgument") << bad;
}

TEST_F(ObjectStore, AnUploadSurvivesItsFailedCompletions) {
  const std::string large(5 << 20, 'x'), id = All("UploadId", Ask("POST", "/photos/a?uploads").body);
  const std::string target = "/photos/a?uploadId=" + id;
  const auto complete = [&](const std::string& parts) {
    return Try("POST", target, {}, s3::xml::Wrap("CompleteMultipartUpload", parts));
  };
  EXPECT_EQ(Try("PUT", target + "&partNumber=10001"), "400 InvalidArgument");
  EXPECT_EQ(Try("PUT", "/photos/b?partNumber=1&uploadId=" + id), "404 NoSuchUpload");
  Ask("PUT", target + "&partNumber=1", {}, "small");
  Ask("PUT", target + "&partNumber=3", {}, "end");
  EXPECT_EQ(complete(""), "400 MalformedXML");
  EXPECT_EQ(complete(Part(2, "end")), "400 InvalidPart");
  EXPECT_EQ(complete(Part(1, "end")), "400 InvalidPart");
  EXPECT_EQ(complete(Part(3, "end") + Part(1, "small")), "400 InvalidPartOrder");
  EXPECT_EQ(complete(Part(3, "end") + Part(3, "end")), "400 InvalidPartOrder");
  EXPECT_EQ(complete(Part(1, "small") + Part(3, "end")), "400 EntityTooSmall");
  EXPECT_EQ(Try("HEAD", "/photos/a"), "404");
  Ask("PUT", target + "&partNumber=1", {}, large);
  EXPECT_EQ(complete(Part(1, large) + Part(3, "end")), "200");
  EXPECT_EQ(Ask("GET", "/photos/a", {{"range", "bytes=-4"}}).body, "xend");
  EXPECT_THAT(std::string(Ask("HEAD", "/photos/a").Field("etag")), EndsWith("-2\""));
  EXPECT_EQ(Try("DELETE", target), "404 NoSuchUpload");
}

TEST_F(ObjectStore, NamesWhatItLacks) {
  EXPECT_EQ(Try("PUT", "/photos?versioning"), "PUT /BUCKET?versioning");
  EXPECT_EQ(Try("GET", "/photos/a?versionId=1&x-id=GetObject"), "GET /BUCKET/KEY?versionId");
  EXPECT_EQ(Try("POST", "/photos"), "POST /BUCKET");
  EXPECT_EQ(Try("PUT", "/photos/a?partNumber=1&uploadId=1", {{"x-amz-copy-source", "photos/b"}}),
            "PUT /BUCKET/KEY?partNumber&uploadId with the header x-amz-copy-source");
  for (const char* name :
       {"x-amz-server-side-encryption-customer-key", "x-amz-storage-class", "x-amz-checksum-sha256", "if-none-match"})
    EXPECT_EQ(Try("PUT", "/photos/a", {{name, "x"}}), std::string("PUT /BUCKET/KEY with the header ") + name);
  EXPECT_EQ(Try("DELETE", "/photos/a", {{"if-match", "*"}}), "DELETE /BUCKET/KEY with the header if-match");
  EXPECT_EQ(DeleteMany("<Delete><Object><Key>a</Key><VersionId>1</VersionId></Object></Delete>"),
            "POST /BUCKET?delete with the element VersionId");
  const auto cut = store.Serve({.method = "PUT", .target = "/photos/a", .is_cut = true}, {});
  EXPECT_EQ(std::get<s3::Unsupported>(cut).operation, "PUT /BUCKET/KEY with a body of more than 256 MiB");
}

TEST_F(ObjectStore, HoldsOneGibibyte) {
  Put("a", std::string(1 << 20, 'x'));
  const auto copy = [&](int number) {
    return Try("PUT", "/photos/" + std::to_string(number), {{"x-amz-copy-source", "photos/a"}});
  };
  for (int number = 0; number < 1022; ++number) ASSERT_EQ(copy(number), "200");
  EXPECT_EQ(copy(0), "200");
  EXPECT_EQ(Try("DELETE", "/photos/0"), "204");
  EXPECT_EQ(copy(1022), "200");
  EXPECT_EQ(copy(1023), "PUT /BUCKET/KEY with more than 1 GiB in the store");
}

TEST(ObjectStoreRefusals, HaveTheFormOfErrors) {
  EXPECT_THAT(s3::Refuse({.method = "GET"}, false), StartsWith("HTTP/1.1 503"));
  EXPECT_EQ(All("Code", s3::Refuse({.method = "GET"}, false)), "SlowDown");
  EXPECT_EQ(All("Code", s3::Refuse({.method = "GET"}, true)), "AccessDenied");
  EXPECT_THAT(s3::Refuse({.method = "HEAD"}, true), EndsWith("\r\n\r\n"));
  EXPECT_EQ(All("Code", s3::Reject({http::kContentTooLarge, "large"})), "EntityTooLarge");
  EXPECT_THAT(s3::Reject({http::kBadRequest, "no"}), HasSubstr("Connection: close\r\n"));
}

}  // namespace
}  // namespace object_store_test
