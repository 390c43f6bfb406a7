// Completes command lines. The scripts for the shells only pass the words of the command line to `tributary
// __complete WORD...`. The candidates come from the command tree, so they always match it.
#pragma once
#include <CLI/CLI.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "common/login.h"

namespace tributary::cli {

inline constexpr std::string_view kCompleteVerb = "__complete";

struct Completion {
  enum class Names { kNone, kTopics, kGroups, kProfiles };
  std::vector<std::string> words;  // these need no request
  Names names = Names::kNone;      // these have to be looked up
  std::string brokers;             // the value of --brokers so far, or empty
  LoginOptions login;              // as far as they are given
};

// Returns what can replace the last of `words`, whatever that begins with. The words before it are complete.
Completion complete(const CLI::App& program, const std::vector<std::string>& words);

// Describes the first word that should be a verb but is not.
struct WrongVerb {
  std::string word;                // empty if all verbs are valid
  size_t index = 0;                // among the words
  std::vector<std::string> verbs;  // valid in its place
  std::string command;             // the command up to there, as it was typed
};
WrongVerb find_wrong_verb(const CLI::App& program, const std::vector<std::string>& words);
// Returns their places among the words. Values of options are not taken for options.
std::vector<size_t> find_unknown_options(const CLI::App& program, std::vector<std::string> words);

// Returns the script for bash, zsh or fish.
std::string_view completion_script(std::string_view shell);

}  // namespace tributary::cli
