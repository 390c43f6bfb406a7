#include "tributary/txn/verifier.h"

#include <gtest/gtest.h>

namespace tributary::txn {
namespace {

using wire::ErrorCode;

class VerifierTest : public testing::Test, public Verifier::Environment {
 protected:
  ProducerInLog look_up(const TopicPartition&, ProducerId) override { return log; }
  void ask_coordinator(const Append&, Done done) override { question = std::move(done); }
  void answer(ErrorCode error) { std::exchange(question, nullptr)(error); }

  void send(int16_t epoch, int32_t sequence, bool adds = true) {
    verifier.admit({"id", {ProducerId{7}, epoch}, partition, adds, sequence}, [this, epoch](ErrorCode error) {
      verdicts.push_back(error);
      if (error == ErrorCode::kNone) log = {log.leader_epoch, epoch, true};
    });
  }

  const TopicPartition partition{"t", 0};
  ProducerInLog log{LeaderEpoch{1}};
  Done question;
  std::vector<ErrorCode> verdicts;
  Verifier verifier{*this};
};

TEST_F(VerifierTest, OneQuestionServesATransaction) {
  send(3, 0);
  send(3, 1);
  EXPECT_TRUE(verdicts.empty());
  answer(ErrorCode::kNone);
  send(3, 2);
  EXPECT_EQ(verdicts, std::vector(3, ErrorCode::kNone));
}

TEST_F(VerifierTest, Refusal_CoversTheWaitingBatchesOfItsEpochOnly) {
  send(3, 0);
  send(3, 1);
  send(4, 0);
  answer(ErrorCode::kProducerFenced);
  answer(ErrorCode::kNone);
  EXPECT_EQ(verdicts,
            (std::vector{ErrorCode::kProducerFenced, ErrorCode::kProducerFenced, ErrorCode::kNone}));
}

TEST_F(VerifierTest, UnknownProducer_MustBeginWithZeroByVersion2Only) {
  send(3, 1);
  send(3, 1, false);
  answer(ErrorCode::kNone);
  EXPECT_EQ(verdicts, (std::vector{ErrorCode::kOutOfOrderSequenceNumber, ErrorCode::kNone}));
}

TEST_F(VerifierTest, MarkerOrNewLeaderDuringTheQuestion_MakesItAskAgain) {
  send(3, 0, false);
  EXPECT_EQ(verifier.admit(partition, Marker{{ProducerId{7}, 3}}), ErrorCode::kNone);
  answer(ErrorCode::kNone);
  log.leader_epoch = LeaderEpoch{3};
  answer(ErrorCode::kNone);
  answer(ErrorCode::kTransactionAbortable);
  EXPECT_EQ(verdicts, std::vector{ErrorCode::kTransactionAbortable});
}

}  // namespace
}  // namespace tributary::txn
