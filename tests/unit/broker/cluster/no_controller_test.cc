// What clients of a broker get while its cluster has no active controller.
#include "../group_client.h"
#include "../two_voters.h"

namespace tributary::broker::test {
namespace {

// One of two voters. When the other has gone, there is no majority.
class Abandoned : public testing::Test {
 protected:
  const std::unique_ptr<RunningBroker> broker_ = std::move(TwoVoters().nodes[0]);
};

// Otherwise the client's next requests, on the same connection, would wait too.
TEST_F(Abandoned, RequestThatNeedsTheController_IsAnsweredBeforeTheControllerIsGivenUp) {
  Client client = broker_->client();
  const timeval patience{kPatienceSeconds / 2, 0};  // the broker looks for a controller for twice as long
  ::setsockopt(client.descriptor(), SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  wire::MetadataRequest metadata;
  metadata.topics.emplace().emplace_back().name = "missing";
  const auto described = client.call<wire::MetadataResponse>(metadata, 12);
  ASSERT_TRUE(described && described->topics.size() == 1);
  EXPECT_EQ(described->topics[0].error_code, ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(find_coordinator(client, "g"), ErrorCode::kCoordinatorNotAvailable);
  wire::InitProducerIdRequest idempotent;
  idempotent.transactional_id = std::nullopt;
  const auto producer = client.call<wire::InitProducerIdResponse>(idempotent, 4);
  ASSERT_TRUE(producer);
  EXPECT_EQ(producer->error_code, ErrorCode::kCoordinatorLoadInProgress);
}

}  // namespace
}  // namespace tributary::broker::test
