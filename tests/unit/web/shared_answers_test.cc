#include "shared_answers.h"

namespace tributary::web {
namespace {

using namespace std::chrono_literals;

class SharedAnswersTest : public testing::Test {
 protected:
  // Returns the number of the answer.
  unsigned ask(const std::string& question, size_t bytes = 0) {
    return answers_
        .get(question, 1s, [&] { return admin::HttpResponse{++made_, "", std::string(bytes, 'x')}; })
        .status;
  }

  SharedAnswers::Time now_;
  unsigned made_ = 0;
  SharedAnswers answers_{[this] { return now_; }};
};

TEST_F(SharedAnswersTest, Answer_IsSharedUntilItIsOld) {
  EXPECT_EQ(ask("a"), 1U);
  EXPECT_EQ(ask("b"), 2U);
  now_ += 999ms;
  EXPECT_EQ(ask("a"), 1U);
  now_ += 1ms;
  EXPECT_EQ(ask("a"), 3U);
}

TEST_F(SharedAnswersTest, LargeAnswer_IsNotKept) {
  EXPECT_EQ(ask("a", SharedAnswers::kMostKeptBytes), 1U);
  EXPECT_EQ(ask("a"), 2U);
}

TEST_F(SharedAnswersTest, AnswerThatWasBegunBeforeAChange_IsNotShared) {
  answers_.get("a", 1s, [&] {
    answers_.forget();
    return admin::HttpResponse{};
  });
  EXPECT_EQ(ask("a"), 1U);
}

}  // namespace
}  // namespace tributary::web
