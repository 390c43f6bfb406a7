#include "credentials_file.h"

#include "tributary/base/text.h"

namespace tributary::s3 {
namespace {

// Where a comment begins: with the line, or behind a blank.
size_t comment_in(std::string_view line) {
  for (size_t at = 0; at < line.size(); ++at)
    if ((line[at] == '#' || line[at] == ';') && (at == 0 || line[at - 1] == ' ' || line[at - 1] == '\t'))
      return at;
  return line.size();
}

std::string profile_of(std::string_view header) {
  const std::string section(trim(header.substr(1, header.size() - 2)));
  const bool has_word = section.starts_with("profile ") || section.starts_with("profile\t");
  std::string name = has_word ? std::string(trim(section.substr(8))) : section;
  const bool is_quoted = name.size() > 1 && name.starts_with('"') && name.ends_with('"');
  return is_quoted ? name.substr(1, name.size() - 2) : name;
}

}  // namespace

// A setting without a value, such as "s3 =", begins a group. The lines that are indented further belong to
// that group, and not to the profile.
Profile parse_profile(std::string_view text, const std::string& name) {
  Profile profile;
  bool is_wanted = false;
  size_t group_indent = SIZE_MAX;
  for (const auto part : std::views::split(text, '\n')) {
    const std::string_view raw(part.begin(), part.end());
    const std::string line(trim(raw.substr(0, comment_in(raw))));
    const size_t equals = line.find('='), indent = raw.find_first_not_of(" \t");
    if (line.starts_with('[') && line.ends_with(']')) {
      is_wanted = profile_of(line) == name;
      group_indent = SIZE_MAX;
    } else if (is_wanted && equals != std::string::npos && indent <= group_indent) {
      std::string value(trim(line.substr(equals + 1)));
      group_indent = value.empty() ? indent : SIZE_MAX;
      if (!value.empty()) profile[to_lower(trim(line.substr(0, equals)))] = std::move(value);
    }
  }
  return profile;
}

}  // namespace tributary::s3
