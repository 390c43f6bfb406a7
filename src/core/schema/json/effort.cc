#include "json/effort.h"

namespace tributary::schema::json_schema {
namespace {

constexpr size_t kDeepestWork = 1000;
constexpr size_t kStepsOfPattern = 2000, kMatchingPerStep = 256;
constexpr int64_t kPatternMemory = 1 << 20;

// JavaScript writes \u00e9 where RE2 writes \x{00e9}.
std::string in_re2_syntax(std::string_view pattern) {
  std::string out;
  for (size_t i = 0; i < pattern.size(); ++i) {
    if (pattern.substr(i).starts_with("\\u") && i + 6 <= pattern.size()) {
      out += fmt::format("\\x{{{}}}", pattern.substr(i + 2, 4));
      i += 5;
    } else {
      out += pattern[i];
      if (pattern[i] == '\\' && i + 1 < pattern.size()) out += pattern[++i];
    }
  }
  return out;
}

}  // namespace

bool Effort::spend(size_t steps) {
  spent_ += steps;
  if (spent_ > limit_ && status_)
    status_ =
        fail(Errc::kTooLarge, fmt::format("the check takes more than {} steps; simplify the schema's anyOf, "
                                          "oneOf and allOf",
                                          limit_));
  return status_.has_value();
}

bool Effort::descend() {
  if (depth_ == kDeepestWork && status_)
    status_ = fail(Errc::kTooLarge, fmt::format("the check goes more than {} schemas deep", kDeepestWork));
  if (!spend(1)) return false;
  ++depth_;
  return true;
}

bool Effort::matches(std::string_view pattern, std::string_view text) {
  if (!status_) return false;
  auto known = patterns_.find(pattern.data());
  if (known == patterns_.end()) {
    re2::RE2::Options options(re2::RE2::Quiet);
    options.set_max_mem(kPatternMemory);
    known = patterns_.try_emplace(pattern.data(), in_re2_syntax(pattern), options).first;
    if (!known->second.ok()) {
      status_ = fail(
          Errc::kUnsupported,
          fmt::format("the pattern '{}' cannot be checked: it is invalid or too large, or it looks ahead "
                      "or back",
                      shown_name(pattern)));
      return false;
    }
    spend(kStepsOfPattern + known->second.ProgramSize());
  }
  const re2::RE2& regex = known->second;
  return spend(1 + text.size() * regex.ProgramSize() / kMatchingPerStep) &&
         re2::RE2::PartialMatch({text.data(), text.size()}, regex);
}

}  // namespace tributary::schema::json_schema
