#include "tributary/sasl/jaas.h"

#include "tributary/base/text.h"

namespace tributary::sasl {
namespace {

class JaasParser {
 public:
  explicit JaasParser(std::string_view text) : text_(text) {}

  Result<JaasModule> only_module() {
    TRIBUTARY_ASSIGN(JaasModule module, next_module());
    if (!at_end()) return expected("the end of the text after the single login module");
    return module;
  }

  Result<JaasOptions> only_options() {
    form_ = Form::kOptions;
    JaasOptions options;
    while (!at_end()) TRIBUTARY_TRY(next_option(options, "a name"));
    return options;
  }

  Result<JaasSections> sections() {
    form_ = Form::kFile;
    JaasSections all;
    while (!at_end()) {
      TRIBUTARY_ASSIGN(const std::string name, word("the name of a section"));
      const auto [section, is_new] = all.try_emplace(name);
      if (!is_new) return expected("a unique section name");
      if (!take('{')) return expected("'{'");
      while (!take('}')) {
        TRIBUTARY_ASSIGN(JaasModule module, next_module());
        section->second.push_back(std::move(module));
      }
      if (!take(';')) return expected("';' after the section");
    }
    return all;
  }

 private:
  enum class Form : uint8_t { kModule, kFile, kOptions };

  static constexpr std::string_view kBlanks = " \t\r\n\f\v";
  static constexpr std::string_view kMarks = "=;{}\"'";

  Result<JaasModule> next_module() {
    JaasModule module;
    TRIBUTARY_ASSIGN(module.name, word("the class of a login module"));
    constexpr std::string_view kFlags = "required, requisite, sufficient or optional";
    TRIBUTARY_ASSIGN(std::string flag, word(kFlags));
    flag = to_lower(flag);
    if (flag != "required" && flag != "requisite" && flag != "sufficient" && flag != "optional")
      return expected(kFlags);
    while (!take(';')) TRIBUTARY_TRY(next_option(module.options, "an option, or ';' after the last one"));
    return module;
  }

  Status next_option(JaasOptions& options, std::string_view what) {
    TRIBUTARY_ASSIGN(std::string key, word(what));
    if (!take('=')) return expected("'=' after a name");
    TRIBUTARY_ASSIGN(std::string value, word("a value; put it in quotes if it has special characters"));
    // Java would put a property there. Taken as it stands, it would be a password that anybody can guess.
    if (form_ != Form::kModule && value.find("${") != std::string::npos)
      return expected("a value without ${...}, because variables are not expanded here");
    options.insert_or_assign(std::move(key), std::move(value));
    return {};
  }

  std::string_view rest() const { return text_.substr(at_); }
  bool at_comment() const {
    return form_ != Form::kOptions && (rest().starts_with("//") || rest().starts_with("/*"));
  }

  bool at_end() {
    while (true) {
      at_ = std::min(text_.find_first_not_of(kBlanks, at_), text_.size());
      if (!at_comment()) return at_ == text_.size();
      const std::string_view closing = text_[at_ + 1] == '/' ? "\n" : "*/";
      const size_t end = text_.find(closing, at_ + 2);
      at_ = end == std::string_view::npos ? text_.size() : end + closing.size();
    }
  }

  bool take(char mark) {
    if (at_end() || text_[at_] != mark) return false;
    ++at_;
    return true;
  }

  Result<std::string> word(std::string_view what) {
    if (take('"')) return quoted('"');
    if (take('\'')) return quoted('\'');
    const size_t begin = at_;
    while (at_ < text_.size() && !at_comment() && kBlanks.find(text_[at_]) == std::string_view::npos &&
           kMarks.find(text_[at_]) == std::string_view::npos)
      ++at_;
    if (at_ == begin) return expected(what);
    return std::string(text_.substr(begin, at_ - begin));
  }

  Result<std::string> quoted(char quote) {
    std::string value;
    while (at_ < text_.size() && text_[at_] != '\n' && text_[at_] != '\r') {
      const char c = text_[at_++];
      if (c == quote) return value;
      if (c == '\\' && at_ < text_.size())
        append_escaped(value);
      else
        value += c;
    }
    return expected("a closing quote on the same line");
  }

  // As Java's StreamTokenizer: up to three octal digits, a letter, or the character itself.
  void append_escaped(std::string& value) {
    const size_t begin = at_;
    unsigned code = 0;
    while (at_ < std::min(begin + 3, text_.size()) && text_[at_] >= '0' && text_[at_] <= '7' && code < 32)
      code = code * 8 + static_cast<unsigned>(text_[at_++] - '0');
    if (at_ == begin) {
      const size_t letter = std::string_view("abfnrtv").find(text_[at_]);
      value += letter == std::string_view::npos ? text_[at_] : "\a\b\f\n\r\t\v"[letter];
      ++at_;
    } else if (code < 0x80) {
      value += static_cast<char>(code);
    } else {
      value += {static_cast<char>(0xC0 | code >> 6), static_cast<char>(0x80 | (code & 0x3F))};
    }
  }

  tl::unexpected<Error> expected(std::string_view what) const {
    const std::string_view before = text_.substr(0, at_);
    return fail(Errc::kInvalidArgument,
                fmt::format("line {}, column {}: expected {}", std::ranges::count(before, '\n') + 1,
                            before.size() - (before.rfind('\n') + 1) + 1, what));
  }

  std::string_view text_;
  size_t at_ = 0;
  Form form_ = Form::kModule;
};

std::string jaas_quoted(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += static_cast<uint8_t>(c) < 0x20 ? fmt::format("\\{:03o}", static_cast<int>(c)) : std::string(1, c);
  }
  return out + '"';
}

// Leaves what Java reads as one word.
std::string jaas_word(std::string_view text) {
  const auto is_letter = [](char c) { return (c | 0x20) >= 'a' && (c | 0x20) <= 'z'; };
  const bool is_plain = !text.empty() && is_letter(text[0]) && std::ranges::all_of(text, [&](char c) {
    return is_letter(c) || (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-';
  });
  return is_plain ? std::string(text) : jaas_quoted(text);
}

}  // namespace

std::string JaasModule::option(std::string_view key) const {
  const auto found = options.find(key);
  return found == options.end() ? "" : found->second;
}

bool JaasModule::is_true(std::string_view key) const { return to_lower(option(key)) == "true"; }

Result<JaasModule> parse_jaas_module(std::string_view text) { return JaasParser(text).only_module(); }

Result<JaasSections> parse_jaas_file(std::string_view text) { return JaasParser(text).sections(); }

Result<JaasOptions> parse_jaas_options(std::string_view text) { return JaasParser(text).only_options(); }

std::string to_text(const JaasModule& module) {
  std::string text = jaas_word(module.name) + " required";
  for (const auto& [key, value] : module.options)
    text += fmt::format(" {}={}", jaas_word(key), jaas_quoted(value));
  return text + ";";
}

}  // namespace tributary::sasl
