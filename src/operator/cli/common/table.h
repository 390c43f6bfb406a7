// Formats tables for people: aligned columns, numbers to the right, no colours. The functions are pure.
#pragma once
#include <string>
#include <vector>

namespace tributary::cli {

class Table {
 public:
  explicit Table(std::vector<std::string> header) : header_(std::move(header)) {}

  // Adds a row, which must have as many cells as the header. Control characters are shown as '?', so that a
  // name cannot control the terminal.
  void add(std::vector<std::string> row);
  bool empty() const { return rows_.empty(); }
  // Returns the lines, the header first. Each ends in a newline. A column is aligned as numeric if all its
  // cells are numbers or "-".
  std::string to_string() const;

 private:
  std::vector<std::string> header_;
  std::vector<std::vector<std::string>> rows_;
};

// Returns a line for each name and its value, with the values aligned.
std::string to_lines(const std::vector<std::pair<std::string, std::string>>& facts);

}  // namespace tributary::cli
