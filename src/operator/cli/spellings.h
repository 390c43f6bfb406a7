// Command lines as people know them from rpk and Kafka's scripts. Pure functions.
#pragma once
#include <CLI/CLI.hpp>
#include <string>
#include <vector>

namespace tributary::cli {

// Returns the words that mean the same here. A command line that is valid stays as it is.
std::vector<std::string> respell(const CLI::App& program, std::vector<std::string> words);

// For a command line that was refused: says what to write instead, or returns an empty text.
std::string own_spelling(const CLI::App& program, const std::vector<std::string>& words);

}  // namespace tributary::cli
