// What the broker does not support is refused with an error that clients understand; none of them is left
// waiting.
#include "running_broker.h"

namespace tributary::broker::test {
namespace {

class Unsupported : public BrokerTest {
 protected:
  RunningBroker broker_{with()};
  Client client_ = broker_.client();
};
TRIBUTARY_ON_SHARDS(Unsupported);

TEST_P(Unsupported, Acls_AreAnsweredSecurityDisabled) {
  const auto described = client_.call<wire::DescribeAclsResponse>(wire::DescribeAclsRequest{}, 2);
  ASSERT_TRUE(described);
  EXPECT_EQ(described->error_code, ErrorCode::kSecurityDisabled);

  wire::CreateAclsRequest create;
  create.creations.resize(2);
  const auto created = client_.call<wire::CreateAclsResponse>(create, 2);
  ASSERT_TRUE(created && created->results.size() == 2);
  EXPECT_EQ(created->results[1].error_code, ErrorCode::kSecurityDisabled);

  wire::DeleteAclsRequest remove;
  remove.filters.resize(1);
  const auto removed = client_.call<wire::DeleteAclsResponse>(remove, 2);
  ASSERT_TRUE(removed && removed->filter_results.size() == 1);
  EXPECT_EQ(removed->filter_results[0].error_code, ErrorCode::kSecurityDisabled);
}

TEST_P(Unsupported, UnknownApi_ClosesTheConnectionAndIsCounted) {
  ASSERT_TRUE(client_.send_raw(client_.frame_of(52, 1, [](wire::Writer&) {})));
  EXPECT_TRUE(client_.is_closed_by_broker());
  EXPECT_TRUE(eventually([&] { return broker_.metric("tributary_network_unserved_requests_total") == 1; }));
}

}  // namespace
}  // namespace tributary::broker::test
