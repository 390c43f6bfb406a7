// The users of a lost cluster come back with their passwords, and no client sees their keys.
#include "archive_test.h"
#include "tributary/wire/own_tags.h"
#include "two_voters.h"

namespace tributary::broker::test {
namespace {

class RestoredUsers : public ArchiveTest {
 protected:
  std::unique_ptr<TwoVoters> cluster() {
    auto made = std::make_unique<TwoVoters>(
        RunningBroker::Overrides{"tributary.archive.s3.bucket=memory", "tributary.archive.interval.ms=100",
                                 "tributary.archive.topics=t"},
        archive());
    Client client = made->nodes[0]->client();
    create_topic(client, "t");
    return made;
  }
  static std::string id_of(Client& client) {
    return std::string(
        client.call<wire::MetadataResponse>(wire::MetadataRequest{}, 12)->cluster_id.value_or(""));
  }
  std::string archived_settings(const std::string& cluster_id) const {
    const auto keys = keys_with(cluster_id + "/settings-");
    return keys.empty() ? "" : std::string(as_text(store_.objects().at(keys.back())));
  }
};

TEST_F(RestoredUsers, Keys_GoFromTheArchiveToTheControllerOnly) {
  std::string lost;
  {
    const auto first = cluster();
    Client client = first->nodes[0]->client();
    lost = id_of(client);
    wire::AlterUserScramCredentialsRequest create;
    create.upsertions.push_back({"anna", 2, 8192, as_bytes("salt"), as_bytes("password"), {}});
    ASSERT_EQ(client.call<wire::AlterUserScramCredentialsResponse>(create, 0)->results.at(0).error_code,
              ErrorCode::kNone);
    ASSERT_TRUE(eventually([&] { return archived_settings(lost).find("stored_key") != std::string::npos; }));
  }
  const auto second = cluster();
  Client client = second->nodes[0]->client();
  wire::AlterUserScramCredentialsRequest restore;
  restore.unknown_tags.add(wire::kArchivedUsersTag, as_bytes(lost));
  restore.upsertions = {{"anna", 2, 0, {}, {}, {}}, {"bert", 2, 0, {}, {}, {}}};
  const auto restored = client.call<wire::AlterUserScramCredentialsResponse>(restore, 0);
  ASSERT_EQ(restored->results.size(), 2u);
  for (const auto& result : restored->results)
    EXPECT_EQ(result.error_code, result.user == "anna" ? ErrorCode::kNone : ErrorCode::kResourceNotFound);
  EXPECT_TRUE(eventually([&] { return archived_settings(id_of(client)) == archived_settings(lost); }));

  const std::string key = "tributary.archive.contents/" + lost + "/@settings";
  wire::DescribeConfigsRequest describe;
  describe.resources.push_back({kBrokerConfigs, "1", {{key}}, {}});
  const auto described = client.call<wire::DescribeConfigsResponse>(describe, 4);
  const std::string_view shown = described->results.at(0).configs.at(0).value.value_or("");
  EXPECT_TRUE(
      shown.ends_with(R"({"iterations":8192,"mechanism":"SCRAM-SHA-512","name":"anna","type":"user"}]})"))
      << shown;
}

}  // namespace
}  // namespace tributary::broker::test
