#include "tributary/replica/standing.h"

#include <gmock/gmock.h>

namespace tributary::replica {
namespace {

TEST(Survey, BrokerThatDoesNotAnswer_IsUnheardAndThenSilent) {
  using Nodes = std::vector<NodeId>;
  Survey survey;
  survey.note_answer(NodeId{2}, false, 1000);
  survey.note_answer(NodeId{3}, true, 1000);
  survey.note_answer(NodeId{2}, false, 2000);
  EXPECT_EQ(survey.standing(2999).unheard, Nodes{NodeId{2}});
  EXPECT_EQ(survey.standing(2999).silent, Nodes{});
  EXPECT_EQ(survey.standing(3000).silent, Nodes{NodeId{2}});
  survey.note_answer(NodeId{2}, true, 3000);
  EXPECT_EQ(survey.standing(3000).unheard, Nodes{});
}

TEST(Survey, NewestMetadataThatFencesThisBroker_Counts) {
  Survey survey;
  EXPECT_TRUE(survey.note_fenced(NodeId{2}, 50));
  EXPECT_FALSE(survey.note_fenced(NodeId{3}, 40));
  EXPECT_EQ(survey.informed(), NodeId{2});
  EXPECT_FALSE(survey.note_fenced(NodeId{3}, 50));
  survey.note_no_news(NodeId{2});
  EXPECT_EQ(survey.informed(), NodeId{3});
  survey.note_no_news(NodeId{3});
  EXPECT_EQ(survey.informed(), kNoNode);
  EXPECT_EQ(survey.standing(0).fenced_at, 50);
}

}  // namespace
}  // namespace tributary::replica
