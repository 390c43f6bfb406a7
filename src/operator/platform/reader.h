// Reads typed values from the YAML tree of a description, and collects the errors.
#pragma once
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "tributary/platform/description.h"

namespace tributary::platform {

using config::Position;
using config::YamlNode;

// What a text must look like. The forms are narrow, because the texts go into the files of other programs.
struct Form {
  std::string_view pattern;
  std::string_view advice;
};
inline constexpr Form kLabelForm{"[a-z]([a-z0-9-]{0,22}[a-z0-9])?",
                                 "use up to 24 characters from a-z, 0-9 and dashes, beginning with a letter"};

// Returns null if `map` is no map, or lacks the key.
const YamlNode* field_of(const YamlNode& map, std::string_view key);

YamlNode text_node(std::string text, Position position = {});
YamlNode list_node(const std::vector<std::string>& texts, Position position = {});
YamlNode map_node(std::vector<Declaration> entries, Position position = {});

std::string replaced(std::string_view text, std::string_view mark, std::string_view value);
void put_cluster_name(YamlNode& node, std::string_view name);  // in place of {cluster}
// Returns `; did you mean "x"?`, or an empty text.
std::string suggestion(std::string_view name, const std::vector<std::string_view>& names);

class Reader {
 public:
  void error(Position position, std::string text);
  bool has_errors() const { return !errors_.empty(); }
  // Returns them in the order of the file. One that several clusters share stands once.
  std::vector<config::ConfigError> errors(std::string_view file) const;
  // Several clusters may share a line. It gets the warning "SUBJECT TEXT" only if it is right for none of
  // them.
  void warn_unless(bool is_right, Position position, const std::string& subject, const std::string& text);
  std::vector<config::ConfigError> warnings(std::string_view file) const;

  // Returns the entries of a map, each with the position of its key. A null pointer has none.
  std::vector<Declaration> entries(const YamlNode* map);
  // Returns the items of a list. Any other value is a list of one.
  static std::vector<YamlNode> items(const YamlNode* list);
  void allow_only(const YamlNode& map, const std::vector<std::string_view>& keys);
  const YamlNode* required(const YamlNode& map, std::string_view key);

  bool check(std::string_view text, const Form& form, Position position);
  // These return nothing for a null pointer, and after an error.
  std::string text(const YamlNode* node, const Form& form);
  std::vector<std::string> distinct_texts(const YamlNode* list, const Form& form);
  std::optional<int64_t> number(const YamlNode* node, int64_t least, int64_t most);
  std::optional<int64_t> mebibytes(const YamlNode* node, int64_t least);

 private:
  std::set<std::tuple<int, int, std::string>> errors_;
  std::map<std::tuple<int, int, std::string>, std::string> warnings_;  // by subject; empty: it is right
};

}  // namespace tributary::platform
