// An image gives the right tree or a refusal, and nothing is written outside the cache.
#include "tests/harness/images.h"

#include <filesystem>
#include <map>
#include <string>

#include "gmock/gmock.h"
#include "scenarios/format/file.h"
#include "scenarios/format/programs/roots/image.h"

namespace images_test {
namespace {

namespace fs = std::filesystem;
using harness::Member;
using harness::SavedImage;
using harness::Tar;
using testing::ElementsAre;
using testing::HasSubstr;
using Files = std::map<std::string, std::string>;

class Images : public testing::Test, public harness::WorkspaceWithCache {
 protected:
  auto Open(const std::string& archive) {
    const std::string name = "in/" + std::to_string(++archives_) + ".tar";
    Write(name, archive);
    return scenarios::roots::OpenRoot(name, path());
  }
  Files FilesOf(const std::vector<std::string>& layers) {
    const auto root = Open(Tar(SavedImage(layers)));
    if (!root.ok()) return {{"error", std::string(root.status().message())}};
    Files files;
    for (const auto& [name, file] : (*root)->index) {
      if (!file.contents.empty()) files[name] = scenarios::ReadBeginning(file.contents, 100);
      if (!file.target.empty()) files[name] = "-> " + file.target;
    }
    return files;
  }
  std::string Refusal(const std::string& archive) {
    std::string error(Open(archive).status().message());
    for (const auto& entry : fs::directory_iterator(Path("cache/faultline")))
      EXPECT_EQ(entry.path().filename(), ".lock");
    return error;
  }
  std::string AddBlob(const std::string& bytes) {
    const std::string sum = scenarios::roots::Sha256Of(bytes);
    Write("in/layout/blobs/sha256/" + sum, bytes);
    return R"("digest":"sha256:)" + sum + "\"";
  }
  std::string AddManifest(const std::string& text) {
    const std::string layer = Tar({{"version", text}});
    return AddBlob(R"({"config":{)" + AddBlob(harness::ConfigurationOf({layer}, "{}")) + R"(},"layers":[{)" +
                   AddBlob(layer) + "}]}");
  }
  void TearDown() override {
    for (const auto& entry : fs::directory_iterator(path()))
      EXPECT_THAT(entry.path().filename(), testing::AnyOf("in", "cache"));
  }

 private:
  int archives_ = 0;
};

TEST_F(Images, AWhiteoutHidesOnlyTheEarlierLayers) {
  const std::string lower =
      Tar({{"a/old", "1"}, {"a/sub/old", "1"}, {"a-b", "1"}, {"b/x", "1"}, {"c", "1"}, {"d", "1"}});
  const std::string upper =
      Tar({{"a/sub/new", "2"}, {"a/.wh..wh..opq"}, {".wh.b"}, {"c", "2"}, {".wh.c"}, {"./.wh.d"}});
  EXPECT_EQ(FilesOf({lower, upper}), (Files{{"/a/sub/new", "2"}, {"/a-b", "1"}, {"/c", "2"}}));
}

TEST_F(Images, AFileOrADeviceReplacesAWholeFolderAndAFolderReplacesALink) {
  const std::string lower = Tar({{"a/x", "1"}, {"b/x", "1"}, {"kept/x", "1"}, {"c", "kept", Member::kLink}});
  const std::string upper =
      Tar({{"a", "2"}, {"b", "", Member::kDevice}, {"c", "", Member::kFolder}, {"c/.wh..wh..opq"}});
  EXPECT_EQ(FilesOf({lower, upper}), (Files{{"/a", "2"}, {"/kept/x", "1"}}));
}

TEST_F(Images, AHardLinkKeepsItsContentsWhenTheOtherNameChanges) {
  EXPECT_EQ(FilesOf({Tar({{"a", "1"}, {"b", "./a", Member::kHardLink}}), Tar({{"a", "2"}})}),
            (Files{{"/a", "2"}, {"/b", "1"}}));
}

TEST_F(Images, AbsoluteNamesAndLinksStayInTheRoot) {
  const std::string real = fs::canonical(path());
  EXPECT_EQ(
      FilesOf({Tar({{real + "/x", "1"},
                    {"out", real, Member::kLink},
                    {"out/y", "2"},
                    {"up", "../../..", Member::kLink},
                    {"up/z", "3"}})}),
      (Files{{real + "/x", "1"}, {real + "/y", "2"}, {"/z", "3"}, {"/out", "-> " + real}, {"/up", "-> ../../.."}}));
}

TEST_F(Images, NamesThatLeaveTheRootAreRefused) {
  const auto refusal = [&](const std::vector<Member>& members) { return Refusal(Tar(SavedImage({Tar(members)}))); };
  EXPECT_THAT(refusal({{"../../../x", "1"}}), HasSubstr("may leave the root"));
  EXPECT_THAT(refusal({{"a", "../x", Member::kHardLink}}), HasSubstr("may leave the root"));
  EXPECT_THAT(refusal({{"a", Path("in/1.tar"), Member::kHardLink}}), HasSubstr("no file in the root"));
  EXPECT_THAT(refusal({{"a", path(), Member::kLink}, {"a/x", "1"}}), HasSubstr("leads to no folder"));
  EXPECT_THAT(refusal({{"a", "a", Member::kLink}, {"a/x", "1"}}), HasSubstr("leads to no folder"));
  EXPECT_THAT(refusal({{"large", "", Member::kFile, std::uint64_t{17} << 30}}), HasSubstr("more than 16 GiB"));
}

TEST_F(Images, ALayerMayEndWithItsLastFile) {
  EXPECT_EQ(FilesOf({Tar({{"a", "1"}}).substr(0, 513)}), (Files{{"/a", "1"}}));
}

TEST_F(Images, EveryTruncationAndAFlippedBitAreRefused) {
  const std::vector<Member> whole = SavedImage({Tar({{"a", std::string(700, 'a')}, {"b", "2"}})});
  for (std::size_t size = 0; size < whole[0].text.size(); size += 256) {
    std::vector<Member> cut = whole;
    cut[0].text.resize(size);
    EXPECT_THAT(Refusal(Tar(cut)), HasSubstr("layer 1 ")) << size;
    EXPECT_NE(Refusal(Tar(whole).substr(0, size)), "") << size;
  }
  std::vector<Member> flipped = whole;
  flipped[0].text[600] = 'b';
  EXPECT_THAT(Refusal(Tar(flipped)), HasSubstr("layer 1 has a wrong checksum"));
}

TEST_F(Images, TheConfigurationSuppliesTheDefaults) {
  const auto root = Open(Tar(SavedImage(
      {Tar({{"a", "1"}})},
      R"({"Entrypoint":["db"],"Cmd":["-v"],"Env":["A=1"],"WorkingDir":"/srv/","Volumes":{"/data":{}},"Labels":null})")));
  ASSERT_TRUE(root.ok()) << root.status();
  EXPECT_THAT((*root)->settings.command, ElementsAre("db", "-v"));
  EXPECT_THAT((*root)->settings.environment, ElementsAre("A=1"));
  EXPECT_THAT((*root)->settings.volumes, ElementsAre("/data"));
  EXPECT_EQ((*root)->settings.working_folder, "/srv");
  EXPECT_EQ((*root)->Find("/a").modified, 1234);
}

TEST_F(Images, AnEmptyEntryPointIsNoneAndAStopSignalHasSeveralForms) {
  const auto open = [this](const std::string& config) { return Open(Tar(SavedImage({Tar({{"a", "1"}})}, config))); };
  EXPECT_THAT(open(R"({"Entrypoint":[""],"Cmd":["db"]})").value()->settings.command, ElementsAre("db"));
  for (const auto& [name, number] :
       {std::pair<std::string, int>{"SIGQUIT", 3}, {"quit", 3}, {"28", 28}, {"SIGRTMIN+3", 37}, {"", 0}})
    EXPECT_EQ(open(R"({"StopSignal":")" + name + "\"}").value()->settings.stop_signal, number) << name;
  EXPECT_THAT(open(R"({"StopSignal":"SIGNONE"})").status().ToString(), HasSubstr("no signal of Linux"));
}

TEST_F(Images, ALayerMayHaveNoByte) { EXPECT_EQ(FilesOf({Tar({{"a", "1"}}), "", Tar({})}), (Files{{"/a", "1"}})); }

TEST_F(Images, AnIndexMayListOtherThingsThanImages) {
  Write("in/layout/oci-layout", "{}");
  Write("in/layout/index.json", R"({"manifests":[{"mediaType":"application/xml",)" + AddBlob("<a/>") +
                                    R"(},{"artifactType":"application/spdx+json",)" + AddBlob("{}") +
                                    R"(},{"mediaType":"application/vnd.oci.image.manifest.v1+json",)" +
                                    AddManifest("one") + "}]}");
  EXPECT_TRUE(scenarios::roots::OpenRoot("layout", Path("in")).value()->Find("/version").exists());
}

TEST_F(Images, ATagAndThePlatformChooseAnImageOfALayout) {
  const std::string tag = R"(,"annotations":{"org.opencontainers.image.ref.name":)";
  const std::string platforms = AddBlob(R"({"manifests":[{"platform":{"architecture":"arm64"},)" + AddManifest("arm") +
                                        "},{" + AddManifest("two") + "}]}");
  Write("in/layout/oci-layout", "{}");
  Write("in/layout/index.json",
        R"({"manifests":[{)" + AddManifest("one") + tag + R"("1"}},{)" + platforms + tag + R"("2"}}]})");
  const auto version = [&](const std::string& name) {
    const auto root = scenarios::roots::OpenRoot(name, Path("in"));
    return root.ok() ? scenarios::ReadBeginning((*root)->Find("/version").contents, 9) : root.status().ToString();
  };
  EXPECT_EQ(version("layout:1"), "one");
  EXPECT_EQ(version("layout:2"), "two");
  EXPECT_THAT(version("layout"), HasSubstr("has several images, so want PATH:TAG; the tags are 1, 2"));
  EXPECT_THAT(version("layout:3"), HasSubstr("has no such tag"));
}

TEST_F(Images, ACacheThatHasLostAFileIsFilledAgain) {
  const std::string layer = Tar({{"a", "1"}});
  fs::remove(Open(Tar(SavedImage({layer}))).value()->Find("/a").contents);
  EXPECT_EQ(FilesOf({layer}), (Files{{"/a", "1"}}));
}

}  // namespace
}  // namespace images_test
