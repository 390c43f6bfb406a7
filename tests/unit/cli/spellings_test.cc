#include "operator/cli/spellings.h"

#include "operator/cli/program.h"
#include "tributary/base/text.h"

namespace tributary::cli {
namespace {

class SpellingsTest : public testing::Test {
 protected:
  std::string respelled(std::string_view line) {
    return fmt::format("{}", fmt::join(respell(*program_, split(line, ' ')), " "));
  }
  std::string advice(std::string_view line) { return own_spelling(*program_, split(line, ' ')); }

  Session session_;
  std::unique_ptr<CLI::App> program_ = make_program(session_);
};

TEST_F(SpellingsTest, ThoseOfRpk_AreTranslated) {
  EXPECT_EQ(respelled("help topic create"), "topic create --help");
  EXPECT_EQ(respelled("help topic consume"), "consume --help");
  EXPECT_EQ(respelled("version"), "--version");
  EXPECT_EQ(respelled("--user topic topic -X a:1 consume topic --format json"),
            "--user topic -X a:1 consume topic --format json");
  EXPECT_EQ(respelled("topic produce a"), "produce a");
  EXPECT_EQ(respelled("registry schema create a --schema f --format json"),
            "schema register a --schema f --output json");
  EXPECT_EQ(respelled("registry mode reset a"), "schema mode a --reset");
  EXPECT_EQ(respelled("topic list --format json"), "topic list --output json");
  EXPECT_EQ(respelled("group list --format=json"), "group list --output=json");
}

TEST_F(SpellingsTest, NamesAndValues_StayAsTheyAre) {
  for (const char* line :
       {"topic create help version consume", "consume help", "produce a --key --format",
        "group describe -- --format", "consume a --format=json", "--profile version topic list"})
    EXPECT_EQ(respelled(line), line);
}

TEST_F(SpellingsTest, ThoseThatDiffer_GetAdvice) {
  EXPECT_THAT(advice("cluster config get log.dirs"), testing::HasSubstr("tributary config get"));
  EXPECT_THAT(advice("topic --create --topic a"), testing::HasSubstr("tributary topic create"));
  EXPECT_THAT(advice("consume a --isolation-level=read_committed"), testing::HasSubstr("--read-committed"));
  EXPECT_THAT(advice("group seek g --to start --execute"), testing::HasSubstr("--dry-run"));
  EXPECT_EQ(advice("topic lsit"), "");
  EXPECT_EQ(advice("topic alter-config a --delete"), "");
}

}  // namespace
}  // namespace tributary::cli
