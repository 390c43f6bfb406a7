#include "tributary/platform/folders.h"

#include <gmock/gmock.h>

#include <fstream>

#include "descriptions.h"
#include "tributary/base/clock.h"
#include "tributary/transport/authority.h"

namespace tributary::platform {
namespace {

class Folders : public testing::Test {
 protected:
  Folders() {
    std::string pattern = testing::TempDir() + "platform-XXXXXX";
    folder_ = ::mkdtemp(pattern.data());
  }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  // Leaves out what is unchanged.
  static std::string told(const Result<std::vector<FileChange>>& changes) {
    if (!changes) return changes.error().message;
    std::string text;
    for (const auto& [path, action, removed, added, deletions] : *changes) {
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
  std::string faults(std::string_view text) const {
    std::string all;
    for (const auto& [path, fault] : check_secrets(folder_, parsed(text), SystemClock().wall_ms()))
      all += fmt::format("{}: {};", path, fault);
    return all;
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

TEST_F(Folders, LowerRetention_IsAnnounced) {
  using testing::ElementsAre, testing::IsEmpty, testing::StartsWith;
  const auto deletions = [&](const std::string& text) {
    return write_files(folder_, {{"eu.yaml", text}}, {}).value().front().deletions;
  };
  const auto with_flow = [](std::string_view more) {
    return fmt::format("links:\n  us:\n    flows:\n      - {{topics: orders{}}}\n", more);
  };
  EXPECT_THAT(deletions("log.retention.ms: 1h\n"), IsEmpty()) << "a new cluster has no records";
  EXPECT_THAT(deletions("log.retention.hours: 720\n"), IsEmpty());
  EXPECT_THAT(deletions(with_flow("")),
              ElementsAre(StartsWith("log.retention.ms changes from 720h to the default")));
  EXPECT_THAT(deletions(with_flow(", retention_ms: -1")), IsEmpty());
  EXPECT_THAT(deletions(with_flow(", retention_ms: 2d") + "log.retention.bytes: 1GiB\n"),
              ElementsAre(StartsWith("log.retention.bytes changes from the default to 1GiB"),
                          StartsWith("retention_ms of flow 0 of link us changes from -1 to 2d")));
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
  EXPECT_THAT(faults(kSmall), testing::HasSubstr("stream/central/keystore: the secret is missing"));
  secrets(kSmall);
  EXPECT_EQ(faults(kSmall), "");
  EXPECT_EQ(secrets(kSmall), "");
  EXPECT_EQ(read("stream/eu-west/link-password-to-central"),
            read("stream/central/link-password-from-eu-west"));
  EXPECT_NE(read("stream/eu-west/node-password"), read("stream/central/node-password"));
  EXPECT_EQ(std::filesystem::status(folder_ / "stream/central/keystore").permissions(),
            std::filesystem::perms(0600));
}

TEST_F(Folders, Certificate_FollowsTheNamesOfItsCluster) {
  secrets(kSmall);
  EXPECT_THAT(faults(edited(kSmall, "brokers: 6", "brokers: 9")), testing::HasSubstr("other names"));
  EXPECT_EQ(secrets(edited(kSmall, "brokers: 6", "brokers: 9")), "stream/us-east/keystore updated;");
  EXPECT_EQ(
      secrets(kSmall, true),
      "stream/eu-west/keystore updated;stream/us-east/keystore updated;stream/central/keystore updated;");
}

TEST_F(Folders, SecretsOfOtherSystems_AreNeverMadeUp) {
  const std::string text = std::string(kSmall) + "  variables: {AWS_SECRET_ACCESS_KEY: aws}";
  secrets(text);
  EXPECT_THAT(faults(text), testing::HasSubstr("stream/central/aws: the secret is missing"));
}

TEST_F(Folders, LostAuthority_GetsNoSuccessor) {
  secrets(kSmall);
  std::filesystem::remove_all(folder_ / ".authority");
  EXPECT_EQ(secrets(kSmall) + faults(kSmall), "");
  EXPECT_THAT(secrets(edited(kSmall, "  central:", "  rome: {kind: edge}\n  central:")),
              testing::HasSubstr("restore that directory"));
}

TEST_F(Folders, LostPasswordOfALink_ComesBackFromTheOtherSide) {
  secrets(kSmall);
  for (const std::string path :
       {"stream/eu-west/link-password-to-central", "stream/central/link-password-from-eu-west"}) {
    const std::string before = read(path);
    std::filesystem::remove(folder_ / path);
    EXPECT_EQ(secrets(kSmall), path + " created;");
    EXPECT_EQ(read(path), before);
  }
}

TEST_F(Folders, BrokenSecrets_AreNamed) {
  secrets(kSmall);
  const std::pair<std::string, std::string> broken[] = {
      {"keystore", read("stream/central/keystore").substr(0, 300)},
      {"keystore", read("stream/eu-west/keystore")},
      {"truststore", "junk"},
      {"admin-password", "a b"},
      {"node-password", "secret\n"},
      {"link-password-from-eu-west", "another"}};
  for (const auto& [name, text] : broken) {
    const std::string path = "stream/central/" + name, before = read(path);
    std::ofstream(folder_ / path) << text;
    EXPECT_EQ(secrets(kSmall), "");
    EXPECT_THAT(faults(kSmall), testing::HasSubstr(path));
    std::ofstream(folder_ / path) << before;
  }
}

TEST_F(Folders, RenamedCluster_MustNameItsFormerName) {
  write(render(parsed(kSmall)));
  secrets(kSmall);
  const std::string renamed = edited(kSmall, "eu-west: {", "emea: {");
  const std::string with_id = edited(renamed, "emea: {", "emea: {id: DVnUkRoJU07pnxA69TMmIg, ");
  EXPECT_THAT(secrets(with_id), testing::HasSubstr("formerly: eu-west"));
  EXPECT_THAT(write(render(parsed(renamed))), testing::HasSubstr("regions/eu-west.yaml left-behind"));
  EXPECT_THAT(write(render(parsed(with_id)), {.force = true}), testing::HasSubstr("left-behind"));
  EXPECT_EQ(read("config/regions/emea.yaml") + read("stream/emea/node-password"), "");
  const std::string named = edited(renamed, "emea: {", "emea: {formerly: eu-west, ");
  EXPECT_EQ(secrets(named) + faults(named), "");
  EXPECT_THAT(write(render(parsed(named))), testing::StartsWith("config/regions/eu-west.yaml updated;"));
}

TEST_F(Folders, MovedSecrets_AreNotCreatedAgain) {
  secrets(kSmall);
  EXPECT_THAT(secrets(edited(kSmall, "stream/{cluster}", "shop/{cluster}")),
              testing::HasSubstr("move them there"));
}

TEST_F(Folders, ChangedLines_AreShownWithTheirKeys) {
  write(render(parsed(kSmall)));
  const auto changes =
      write_files(folder_, render(parsed(edited(kSmall, "partitions: 6", "partitions: 9"))), {});
  EXPECT_THAT(changes->front().removed, testing::ElementsAre("topics: bids: {partitions: 6}"));
  EXPECT_THAT(changes->front().added, testing::ElementsAre("topics: bids: {partitions: 9}"));
}

TEST_F(Folders, OtherSetOfSecrets_IsRefused) {
  const Description description = parsed(kSmall);
  for (const char* owner : {"mine", "theirs"})
    ASSERT_TRUE(create_secrets(folder_ / owner, description, false, SystemClock().wall_ms()));
  EXPECT_TRUE(note_authorities(folder_, folder_ / "mine", description, {}));
  EXPECT_FALSE(note_authorities(folder_, folder_ / "theirs", description, {}));
  EXPECT_TRUE(note_authorities(folder_, folder_ / "mine", description, {}));
  EXPECT_TRUE(note_authorities(folder_, folder_ / "theirs", description, {.force = true}));
}

// By the steps of docs/deploy/platform.md.
TEST_F(Folders, Authority_CanBeChanged) {
  const auto expect_working = [&] {
    EXPECT_EQ(secrets(kSmall) + faults(kSmall), "");
    EXPECT_TRUE(note_authorities(folder_, folder_, parsed(kSmall), {}));
  };
  const auto trust = [&](std::ios::openmode mode) {
    for (const char* cluster : {"eu-west", "us-east", "central"})
      std::ofstream(folder_ / "stream" / cluster / "truststore", mode) << read(".authority/ca.crt");
  };
  secrets(kSmall);
  expect_working();
  for (const char* file :
       {"ca.crt", "ca.key", "cluster-eu-west.pem", "cluster-us-east.pem", "cluster-central.pem"})
    std::filesystem::remove(folder_ / ".authority" / file);
  ASSERT_TRUE(
      transport::issue_certificates(folder_ / ".authority", {{"unused", {}}}, 1, SystemClock().wall_ms()));
  trust(std::ios::app);
  expect_working();
  secrets(kSmall, true);
  expect_working();
  trust(std::ios::trunc);
  expect_working();
}

TEST_F(Folders, RenamedPlatform_DoesNotChangeTheIdsInSilence) {
  write(render(parsed(kSmall)));
  const std::string before = read("config/regions/central.yaml");
  EXPECT_THAT(write(render(parsed(edited(kSmall, "name: stream", "name: shop")))),
              testing::HasSubstr("central.yaml other-cluster"));
  EXPECT_EQ(read("config/regions/central.yaml"), before);
}

}  // namespace
}  // namespace tributary::platform
