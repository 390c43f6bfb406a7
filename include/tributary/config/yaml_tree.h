// A YAML document as a simple tree with positions. It is stricter than YAML: one document, no anchors,
// aliases, tags or merge keys, and only plain scalars as keys. It is built from yaml-cpp's events, because
// yaml-cpp's own tree drops duplicate keys.
#pragma once
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tributary/config/load.h"

namespace tributary::config {

struct Position {
  int line = 1;  // both from 1
  int column = 1;
};

struct YamlNode {
  enum class Kind { kNull, kScalar, kSequence, kMap };

  Kind kind = Kind::kNull;
  Position position = {};
  std::string text = {};                                    // of a scalar
  bool plain = false;                                       // a scalar without quotes
  std::vector<YamlNode> items = {};                         // of a sequence, or the values of a map
  std::vector<std::pair<std::string, Position>> keys = {};  // of a map, parallel to items
};

struct YamlError {
  Position position = {};
  std::string text;
};

// Returns the root, which is kNull for an empty file. Appends errors to `errors`; the result has what could
// be read.
YamlNode parse_yaml(std::string_view text, std::vector<YamlError>& errors);

}  // namespace tributary::config
