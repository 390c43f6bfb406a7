#include "tributary/base/properties.h"

#include "tributary/base/text.h"
#include "tributary/base/text_input.h"
#include "tributary/base/unicode_escape.h"

namespace tributary {
namespace {

constexpr std::string_view kSpacing = " \t\f";

std::string_view skip_blanks(std::string_view text) {
  const size_t first = text.find_first_not_of(kSpacing);
  return first == std::string_view::npos ? std::string_view{} : text.substr(first);
}

bool ends_in_escape(std::string_view line) {
  const size_t last = line.find_last_not_of('\\');
  const size_t backslashes = line.size() - (last == std::string_view::npos ? 0 : last + 1);
  return backslashes % 2 == 1;
}

// Returns the lines of a text without their ends (\n, \r\n or \r).
class Lines {
 public:
  explicit Lines(std::string_view text) : rest_(text) {}

  bool next(std::string_view& line) {
    if (rest_.empty()) return false;
    ++number_;
    const size_t end = std::min(rest_.find_first_of("\r\n"), rest_.size());
    line = rest_.substr(0, end);
    const bool pair = rest_.substr(end).starts_with("\r\n");
    rest_.remove_prefix(std::min(rest_.size(), end + (pair ? 2 : 1)));
    return true;
  }
  int number() const { return number_; }

 private:
  std::string_view rest_;
  int number_ = 0;
};

std::string unescape(std::string_view text) {
  constexpr std::string_view kFrom = "tnrf", kTo = "\t\n\r\f";
  std::string out;
  for (size_t at = text.find('\\'); at != std::string_view::npos; at = text.find('\\')) {
    out += text.substr(0, at);
    text.remove_prefix(at);
    if (text.size() == 1) return out;
    if (take_unicode_escape(text, out)) continue;
    const size_t which = kFrom.find(text[1]);
    out += which == std::string_view::npos ? text[1] : kTo[which];
    text.remove_prefix(2);
  }
  return out += text;
}

Property property_of(std::string_view line, int number) {
  size_t end = 0;
  while (end < line.size() && kSpacing.find(line[end]) == std::string_view::npos && line[end] != '=' &&
         line[end] != ':')
    end += line[end] == '\\' ? 2 : 1;
  end = std::min(end, line.size());
  std::string_view value = skip_blanks(line.substr(end));
  if (value.starts_with('=') || value.starts_with(':')) value = skip_blanks(value.substr(1));
  return {unescape(line.substr(0, end)), unescape(value), number};
}

}  // namespace

std::vector<Property> parse_properties(std::string_view text) {
  std::vector<Property> properties;
  Lines lines(text);
  for (std::string_view line; lines.next(line);) {
    line = skip_blanks(line);
    if (line.empty() || line[0] == '#' || line[0] == '!') continue;
    const int number = lines.number();
    std::string logical;
    while (ends_in_escape(line)) {
      logical.append(line.substr(0, line.size() - 1));
      if (!lines.next(line)) {
        line = {};
        break;
      }
      line = skip_blanks(line);
    }
    logical.append(line);
    properties.push_back(property_of(logical, number));
  }
  return properties;
}

Result<std::vector<Property>> parse_utf8_properties(std::string_view text) {
  std::vector<Property> properties = parse_properties(text);
  for (const Property& property : properties)
    if (!is_utf8(property.key) || !is_utf8(property.value)) return not_utf8(property.line);
  return properties;
}

}  // namespace tributary
