// Finds the changes in a cluster's rendered file that make its brokers delete records. The configs of topics
// are not among them, because brokers refuse to lower those for a file.
#pragma once
#include <string>
#include <vector>

namespace tributary::platform {

// Returns a sentence for each difference between the two YAML texts that deletes records.
std::vector<std::string> find_shorter_retention(const std::string& before, const std::string& after);

}  // namespace tributary::platform
