// CreateAcls, DeleteAcls and DescribeAcls, and the rules in snapshots.
#include "tributary/control/access_rules.h"

#include "core/control/controller/snapshot_records.h"
#include "core/control/plans/alter_acls.h"
#include "core/control/plans/alter_configs.h"
#include "core/control/plans/node_ids.h"
#include "test_cluster.h"
#include "tributary/security/rules.h"

namespace tributary::control {
namespace {

using wire::ErrorCode;

class AccessRules : public ::testing::Test {
 protected:
  using Creation = wire::CreateAclsRequest::AclCreation;
  static Creation reading(std::string_view topic, std::string_view principal = "User:anna") {
    return {2, topic, 3, principal, "*", 3, 3, {}};
  }

  OperationContext context() {
    image_ = replay_.image();
    return {*image_, values_, NodeId{1}, {}, random_, arena_};
  }

  std::vector<ErrorCode> create(std::vector<Creation> creations, std::vector<quorum::Voter> voters = {}) {
    const auto planned = plan_create_acls(context(), {std::move(creations), {}}, voters);
    EXPECT_TRUE(replay_.apply(planned.records));
    std::vector<ErrorCode> codes;
    for (const auto& result : planned.response.results) codes.push_back(result.error_code);
    return codes;
  }

  Replay replay_{{.accepts_rules = true}};
  config::Values values_;
  Random random_{1};
  wire::Arena arena_;
  ImagePtr image_;
};

TEST_F(AccessRules, Duplicates_AreIgnored_AndInvalidOnesRefusedByItem) {
  using enum ErrorCode;
  EXPECT_EQ(create({reading("a"), reading(""), reading("a"), reading("b", "anna"), reading("\xFF")}),
            (std::vector{kNone, kInvalidRequest, kNone, kInvalidRequest, kInvalidRequest}));
  EXPECT_EQ(create({reading("a")}), std::vector{kNone});
  EXPECT_EQ(replay_.image()->rules().size(), 1u);
}

TEST_F(AccessRules, Rules_WaitForAllNodes) {
  md::RegisterBrokerRecord broker = broker_record(2, std::nullopt, true);
  ASSERT_TRUE(replay_.apply(broker));
  ASSERT_TRUE(replay_.apply(other_broker_record(3)));
  EXPECT_EQ(create({reading("a")}), std::vector{ErrorCode::kSecurityDisabled});
  broker.features.push_back({kAuthorizerFeature.name, 0, 1, {}});
  ASSERT_TRUE(replay_.apply(broker));
  const std::vector<quorum::Voter> voters{{NodeId{1}, {}, {}}, {NodeId{2}, {}, {}}, {NodeId{4}, {}, {}}};
  md::RegisterControllerRecord controller;
  controller.controller_id = 4;
  controller.features.push_back({kTributaryFeature, 0, 1, {}});
  ASSERT_TRUE(replay_.apply(controller));
  EXPECT_EQ(create({reading("a")}, voters), std::vector{ErrorCode::kSecurityDisabled});
  controller.features.push_back({kAuthorizerFeature.name, 0, 1, {}});
  ASSERT_TRUE(replay_.apply(controller));
  EXPECT_EQ(create({reading("a")}, voters), std::vector{ErrorCode::kNone});
}

// Apache Kafka's controllers stop at a record that removes a rule a second time.
TEST_F(AccessRules, OverlappingFilters_RemoveEachRuleOnce) {
  create({reading("a"), reading("a", "User:bert"), reading("b")});
  wire::DeleteAclsRequest request;
  request.filters = {{2, "a", 1, std::nullopt, std::nullopt, 1, 1, {}},
                     {1, std::nullopt, 1, "User:bert", std::nullopt, 1, 1, {}},
                     {0, std::nullopt, 1, std::nullopt, std::nullopt, 1, 1, {}}};
  const auto planned = plan_delete_acls(context(), request);
  const auto& results = planned.response.filter_results;
  EXPECT_EQ(results.at(0).matching_acls.size(), 2u);
  EXPECT_EQ(results.at(1).matching_acls.size(), 1u);
  EXPECT_EQ(results.at(2).error_code, ErrorCode::kInvalidRequest);
  EXPECT_EQ(planned.records.size(), 2u);
}

TEST_F(AccessRules, Rules_SurviveASnapshot_AndAreDescribedByResource) {
  create({reading("a"), reading("b"), reading("a", "User:bert")});
  Replay copy({.accepts_rules = true});
  ASSERT_TRUE(write_image(*replay_.image(), [&](ByteView value) { return copy.builder().apply(value); }));
  const ImagePtr image = copy.image();
  EXPECT_TRUE(image->same_state(*replay_.image()));
  const auto described =
      describe_acls(*image, {1, std::nullopt, 1, std::nullopt, std::nullopt, 1, 1, {}}, arena_);
  ASSERT_EQ(described.resources.size(), 2u);
  EXPECT_EQ(described.resources[0].acls.size(), 2u);
}

TEST_F(AccessRules, LastNodeId_IsNotForClients) {
  ASSERT_TRUE(replay_.apply(config_record(ResourceType::kBroker, "", kLastNodeId, "7")));
  wire::AlterConfigsRequest request;
  request.resources.push_back({4, "", {}, {}});
  ASSERT_TRUE(replay_.apply(plan_alter_configs(context(), request).records));
  EXPECT_EQ(last_node_id(*replay_.image()), 7);
  request.resources[0].configs.push_back({kLastNodeId, "1", {}});
  EXPECT_EQ(plan_alter_configs(context(), request).response.responses.at(0).error_code,
            ErrorCode::kInvalidConfig);
}

TEST_F(AccessRules, Network_IsAHostFromLevel32) {
  const auto from = [](std::string_view host) { return Creation{2, "t", 3, "User:anna", host, 3, 3, {}}; };
  EXPECT_EQ(create({from("10.1.0.0/16"), from("")}),
            (std::vector{ErrorCode::kUnsupportedVersion, ErrorCode::kInvalidRequest}));
  ASSERT_TRUE(
      replay_.apply(wire::metadata::FeatureLevelRecord{.name = "metadata.version", .feature_level = 32}));
  EXPECT_EQ(create({from("10.1.0.0/16"), from("2001:db8::/32"), from("10.1.0.0/33")}),
            (std::vector{ErrorCode::kNone, ErrorCode::kNone, ErrorCode::kInvalidRequest}));
}

}  // namespace
}  // namespace tributary::control
