#include "filter_text.h"

#include "tributary/base/unicode_escape.h"

namespace tributary::link {

std::string without_escapes(std::string_view text) {
  constexpr std::string_view kLetters = "\"\\/bfnrt", kCharacters = "\"\\/\b\f\n\r\t";
  std::string plain;
  plain.reserve(text.size());
  for (size_t at = text.find('\\'); at != std::string_view::npos && at + 1 < text.size();
       at = text.find('\\')) {
    plain += text.substr(0, at);
    text.remove_prefix(at);
    if (take_unicode_escape(text, plain)) continue;
    const size_t known = kLetters.find(text[1]);
    plain += known != std::string_view::npos ? kCharacters.substr(known, 1) : text.substr(0, 2);
    text.remove_prefix(2);
  }
  return plain += text;
}

bool is_in_text(const Condition& wanted, std::string_view text) {
  if (re2::RE2::PartialMatch({text.data(), text.size()}, *wanted.regex)) return true;
  return wanted.may_be_escaped && text.find('\\') != std::string_view::npos &&
         re2::RE2::PartialMatch(without_escapes(text), *wanted.regex);
}

}  // namespace tributary::link
