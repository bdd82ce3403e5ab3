#include "tools/programs/s3/answer.h"

#include "tools/programs/s3/xml.h"

namespace tools::programs::s3 {
namespace {

Answer XmlAnswer(int status, const std::string& root) {
  return {status, FieldLine("Content-Type", "application/xml"), "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n" + root};
}

// Clients show this phrase for a failed HEAD, which has no message.
std::string_view ReasonPhrase(int status) {
  switch (status) {
    case 200:
      return "OK";
    case 204:
      return "No Content";
    case 206:
      return "Partial Content";
    case 304:
      return "Not Modified";
    case 400:
      return "Bad Request";
    case 403:
      return "Forbidden";
    case 404:
      return "Not Found";
    case 412:
      return "Precondition Failed";
    case 503:
      return "Slow Down";
    default:
      return "Error";
  }
}

}  // namespace

Answer Failure(const Code& code) {
  return XmlAnswer(code.status, xml::Wrap("Error", xml::Leaf("Code", code.name) + xml::Leaf("Message", code.message)));
}

Answer InvalidArgument(std::string_view message) { return Failure({http::kBadRequest, "InvalidArgument", message}); }

Answer InvalidRequest(std::string_view message) { return Failure({http::kBadRequest, "InvalidRequest", message}); }

Answer Document(std::string_view root, std::string_view elements) {
  return XmlAnswer(
      http::kOk,
      xml::Wrap(root, elements).insert(1 + root.size(), R"( xmlns="http://s3.amazonaws.com/doc/2006-03-01/")"));
}

std::string FieldLine(std::string_view name, std::string_view value) {
  return std::string(name).append(": ").append(value).append("\r\n");
}

std::string QuotedETag(const Object& object) { return '"' + object.etag + '"'; }

std::string Write(const http::Message& request, const Answer& answer) {
  std::string bytes = "HTTP/1.1 " + std::to_string(answer.status) + " ";
  bytes.append(ReasonPhrase(answer.status)).append("\r\n").append(answer.fields);
  if (request.closes) bytes += FieldLine("Connection", "close");
  if (answer.status != http::kNoContent && answer.status != http::kNotModified)  // RFC 9110 §8.6
    bytes += FieldLine("Content-Length", std::to_string(answer.body.size()));
  bytes += "\r\n";
  if (request.method != "HEAD") bytes += answer.body;
  return bytes;
}

}  // namespace tools::programs::s3
