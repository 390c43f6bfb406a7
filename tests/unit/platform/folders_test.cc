#include "tributary/platform/folders.h"

#include <fstream>

#include "descriptions.h"
#include "tributary/base/clock.h"

namespace tributary::platform {
namespace {

class Folders : public testing::Test {
 protected:
  Folders() {
    std::string pattern = testing::TempDir() + "platform-XXXXXX";
    folder_ = ::mkdtemp(pattern.data());
  }
  ~Folders() override { std::filesystem::remove_all(folder_); }

  // Leaves out what is unchanged.
  static std::string told(const Result<std::vector<FileChange>>& changes) {
    if (!changes) return changes.error().message;
    std::string text;
    for (const auto& [path, action] : *changes) {
      if (action != FileChange::Action::kUnchanged) text += fmt::format("{} {};", path, name_of(action));
    }
    return text;
  }
  std::string write(const std::vector<File>& files, const WriteOptions& options = {}) const {
    return told(write_files(folder_, files, options));
  }
  std::string secrets(std::string_view text, bool renew = false) const {
    return told(create_secrets(folder_, parsed(text), renew, SystemClock().wall_ms()));
  }
  std::string read(const std::string& path) const { return text_of_file(folder_ / path); }

  std::filesystem::path folder_;
};

TEST_F(Folders, ShippedFiles_AreThoseOfTheShippedDescription) {
  EXPECT_EQ(told(write_files(kTree, render(shipped_description()), {.dry_run = true})), "")
      << "run: tributary platform render config/platform.yaml --dir .";
}

TEST_F(Folders, Files_FollowTheDescription) {
  EXPECT_EQ(write({{"x/a", "1"}}, {.dry_run = true}), "x/a created;");
  EXPECT_TRUE(std::filesystem::is_empty(folder_));
  EXPECT_EQ(write({{"x/a", "1"}, {"b", "1"}}), "x/a created;b created;");
  EXPECT_EQ(write({{"x/a", "2"}}), "x/a updated;b obsolete;");
  EXPECT_EQ(read("x/a") + read("b"), "21");
  std::filesystem::remove(folder_ / "b");
  EXPECT_EQ(write({{"x/a", "2"}}), "");
}

TEST_F(Folders, EditedFile_IsReplacedOnlyByForce) {
  write({{"a", "1"}, {"b", "1"}});
  std::ofstream(folder_ / "b") << "mine";
  EXPECT_EQ(write({{"a", "2"}, {"b", "1"}}), "a updated;b edited;");
  EXPECT_EQ(write({{"a", "3"}, {"b", "3"}}), "a updated;b conflict;");
  EXPECT_EQ(read("a") + read("b"), "2mine");
  write({{"a", "3"}, {"b", "3"}}, {.force = true});
  EXPECT_EQ(read("a") + read("b"), "33");
}

TEST_F(Folders, Secrets_AreCreatedOnce) {
  EXPECT_THAT(missing_secrets(folder_, parsed(kSmall)), testing::Contains("stream/central/keystore"));
  secrets(kSmall);
  EXPECT_THAT(missing_secrets(folder_, parsed(kSmall)), testing::IsEmpty());
  EXPECT_EQ(secrets(kSmall), "");
  EXPECT_EQ(read("stream/eu-west/link-password-to-central"),
            read("stream/central/link-password-from-eu-west"));
  EXPECT_NE(read("stream/eu-west/node-password"), read("stream/central/node-password"));
  EXPECT_EQ(std::filesystem::status(folder_ / "stream/central/keystore").permissions(),
            std::filesystem::perms(0600));
}

TEST_F(Folders, Certificate_FollowsTheNamesOfItsCluster) {
  secrets(kSmall);
  EXPECT_EQ(secrets(edited(kSmall, "brokers: 6", "brokers: 9")), "stream/us-east/keystore updated;");
  EXPECT_EQ(
      secrets(kSmall, true),
      "stream/central/keystore updated;stream/eu-west/keystore updated;stream/us-east/keystore updated;");
}

TEST_F(Folders, SecretsOfOtherSystems_AreNeverMadeUp) {
  secrets(kSmall);
  std::ofstream(folder_ / "stream/central/truststore") << "another authority";
  std::filesystem::remove(folder_ / "stream/central/keystore");
  EXPECT_EQ(secrets(kSmall), "stream/central/keystore missing;");
  EXPECT_THAT(secrets(std::string(kSmall) + "  variables: {AWS_SECRET_ACCESS_KEY: aws}"),
              testing::HasSubstr("stream/central/aws missing;"));
}

}  // namespace
}  // namespace tributary::platform
