#include "tributary/config/yaml_tree.h"

#include <fmt/format.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <sstream>

#include "tributary/base/text.h"

namespace tributary::config {
namespace {

constexpr size_t kLargestYaml = 4 << 20;

Position position_of(const YAML::Mark& mark) { return {mark.line + 1, mark.column + 1}; }

// Returns where the quoted text that begins at `open` ends, or npos if its closing quote is missing.
size_t end_of_quoted(std::string_view text, size_t open) {
  const char quote = text[open];
  for (size_t at = open + 1; at < text.size(); ++at) {
    if (quote == '"' && text[at] == '\\') {
      ++at;
    } else if (text[at] == quote) {
      const bool doubled = quote == '\'' && text.substr(at + 1).starts_with(quote);
      if (!doubled) return at + 1;
      ++at;
    }
  }
  return std::string_view::npos;
}

// The parser does not accept a single \r as a line end, and it misses an unclosed quote in a last line
// without an end. This function corrects both.
std::string with_line_ends(std::string_view text) {
  std::string lines = std::string(text) + '\n';
  for (size_t at = 0; at < text.size(); ++at)
    if (lines[at] == '\r' && lines[at + 1] != '\n') lines[at] = '\n';
  return lines;
}

bool is_indented_by_tab(std::string_view text, int line) {
  for (; line > 0 && text.find('\n') != std::string_view::npos; --line)
    text.remove_prefix(text.find('\n') + 1);
  return text.substr(0, text.find_first_not_of(" \t")).find('\t') != std::string_view::npos;
}

// Builds the tree from the parser's events. In a map, keys and values alternate; `pending_key` says which
// comes next.
class Builder : public YAML::EventHandler {
 public:
  Builder(std::string_view text, std::vector<YamlError>& errors) : text_(text), errors_(errors) {}

  void OnDocumentStart(const YAML::Mark&) override {}
  void OnDocumentEnd() override {}

  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    check_anchor(mark, anchor);
    if (key_due()) return bad_key(mark);
    place({.kind = YamlNode::Kind::kNull, .position = position_of(mark)});
  }

  void OnAlias(const YAML::Mark& mark, YAML::anchor_t) override {
    error(mark, "aliases are not supported");
    if (key_due()) return bad_key(mark);
    place({.kind = YamlNode::Kind::kNull, .position = position_of(mark)});
  }

  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    check_anchor(mark, anchor);
    check_tag(mark, tag);
    check_quotes(mark);
    if (!is_utf8(value)) error(mark, "the text is not valid UTF-8; save the file as UTF-8");
    if (key_due()) return take_key(mark, value);
    place(
        {.kind = YamlNode::Kind::kScalar, .position = position_of(mark), .text = value, .plain = tag == "?"});
  }

  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    open(mark, tag, anchor, YamlNode::Kind::kSequence);
  }
  void OnSequenceEnd() override { close(); }

  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    open(mark, tag, anchor, YamlNode::Kind::kMap);
  }
  void OnMapEnd() override { close(); }

  YamlNode take() { return std::move(root_); }

  // Describes the parser's error, and says how to correct the file.
  YamlError explain(const YAML::Exception& exception) const {
    if (is_indented_by_tab(text_, exception.mark.line))
      return {{exception.mark.line + 1, 1}, "the line is indented with a tab; use spaces"};
    if (spans_lines_)
      return {position_of(last_scalar_),
              fmt::format("this quoted text does not end until line {}; is a closing quote missing?",
                          exception.mark.line + 1)};
    if (exception.msg == YAML::ErrorMsg::MAP_VALUE)
      return {position_of(exception.mark),
              "unexpected \":\"; write \"name: value\", with quotes around a value that contains \": \""};
    if (exception.msg == YAML::ErrorMsg::UNKNOWN_TOKEN)
      return {position_of(exception.mark), "unexpected character; put a value that begins with it in quotes"};
    return {position_of(exception.mark), exception.msg};
  }

 private:
  struct Open {
    YamlNode node = {};
    bool pending_key = false;  // a key was read, and its value comes next
    bool is_key = false;       // a collection where a key belongs; dropped
  };

  bool key_due() const {
    return !open_.empty() && open_.back().node.kind == YamlNode::Kind::kMap && !open_.back().pending_key;
  }

  void error(const YAML::Mark& mark, std::string text) {
    errors_.push_back({position_of(mark), std::move(text)});
  }

  void check_anchor(const YAML::Mark& mark, YAML::anchor_t anchor) {
    if (anchor != 0) error(mark, "anchors are not supported");
  }

  void check_tag(const YAML::Mark& mark, const std::string& tag) {
    if (!tag.empty() && tag != "?" && tag != "!") error(mark, "tags are not supported");
  }

  // The parser accepts the end of the file as a closing quote, so this checks the quotes.
  void check_quotes(const YAML::Mark& mark) {
    last_scalar_ = mark;
    spans_lines_ = false;
    const std::string_view from_here = text_.substr(std::min<size_t>(mark.pos, text_.size()));
    if (!from_here.starts_with('"') && !from_here.starts_with('\'')) return;
    const size_t end = end_of_quoted(from_here, 0);
    if (end == std::string_view::npos) throw YAML::ParserException(mark, "the closing quote is missing");
    spans_lines_ = from_here.substr(0, end).find('\n') != std::string_view::npos;
  }

  void bad_key(const YAML::Mark& mark) {
    error(mark, "a key must be a plain name");
    take_key(mark, "");
  }

  void take_key(const YAML::Mark& mark, const std::string& key) {
    if (key == "<<") error(mark, "merge keys are not supported");
    open_.back().node.keys.emplace_back(key, position_of(mark));
    open_.back().pending_key = true;
  }

  void place(YamlNode node) {
    if (open_.empty()) {
      root_ = std::move(node);
      return;
    }
    open_.back().pending_key = false;
    open_.back().node.items.push_back(std::move(node));
  }

  void open(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor, YamlNode::Kind kind) {
    check_anchor(mark, anchor);
    check_tag(mark, tag);
    const bool is_key = key_due();
    if (is_key) bad_key(mark);
    open_.push_back({.node = {.kind = kind, .position = position_of(mark)}, .is_key = is_key});
  }

  void close() {
    Open done = std::move(open_.back());
    open_.pop_back();
    if (!done.is_key) place(std::move(done.node));
  }

  std::string_view text_;
  std::vector<YamlError>& errors_;
  YAML::Mark last_scalar_;
  bool spans_lines_ = false;  // whether the last scalar is quoted text of several lines
  std::vector<Open> open_;
  YamlNode root_;
};

}  // namespace

YamlNode parse_yaml(std::string_view text, std::vector<YamlError>& errors) {
  if (text.size() > kLargestYaml) {
    errors.push_back({{}, "the file is larger than 4 MiB"});
    return {};
  }
  const std::string lines = with_line_ends(text);
  std::istringstream stream(lines);
  Builder builder(lines, errors);
  try {
    YAML::Parser parser(stream);
    if (parser.HandleNextDocument(builder)) {
      Builder rest(lines, errors);
      if (parser.HandleNextDocument(rest)) errors.push_back({{}, "more than one document in the file"});
    }
  } catch (const YAML::Exception& exception) {
    errors.push_back(builder.explain(exception));
    return {};
  }
  return builder.take();
}

}  // namespace tributary::config
