#include "command_line.h"

#include <cstdio>
#include <random>

namespace tributary::web {
namespace {

std::string output_of_shell(const std::string& script) {
  std::FILE* pipe = ::popen(script.c_str(), "r");  // NOLINT(cert-env33-c): the shell is the judge
  std::string output;
  for (int c = 0; (c = std::fgetc(pipe)) != EOF;) output += static_cast<char>(c);
  EXPECT_EQ(::pclose(pipe), 0) << script;
  return output;
}

TEST(CommandLine, RandomWords_PassAShellUnchanged) {
  constexpr std::string_view kLetters = "a1 '\"\\$`!*?~#&|;<>(){}[]=-\n\t\xff";
  std::mt19937 random(11);
  std::string script = "printf '%s|'", expected;
  for (int count = 0; count < 2000; ++count) {
    std::string word(random() % 6, ' ');
    for (char& c : word) c = kLetters[random() % kLetters.size()];
    script += " " + shell_word(word);
    expected += word + "|";
  }
  EXPECT_EQ(output_of_shell(script), expected);
}

TEST(CommandLine, NameLikeAnOption_StaysAName) {
  CommandLine command;
  command.set_verb("group seek");
  command.add_argument("--all");
  command.add_option("--shift-by", "-5");
  EXPECT_EQ(command.text(), "tributary group seek --shift-by=-5 -- --all");
}

TEST(CommandLine, WhatNoShellCanCarry_HasNoCommand) {
  for (const std::string& name : {std::string("a\0b", 3), std::string(100'000, 'a')}) {
    CommandLine command;
    command.set_verb("group delete");
    command.add_argument(name);
    EXPECT_EQ(command.text(), "");
    EXPECT_NE(command.obstacle(), "");
  }
}

}  // namespace
}  // namespace tributary::web
