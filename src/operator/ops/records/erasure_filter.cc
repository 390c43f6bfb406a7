// Turns keys and values into the filter of an erasure.
#include <fmt/format.h>
#include <re2/re2.h>

#include "tributary/base/text.h"
#include "tributary/link/filter.h"
#include "tributary/ops/erasures.h"
#include "tributary/ops/text_file.h"

namespace tributary::ops {
namespace {

constexpr size_t kMostErasedValues = 100'000;

std::string as_filter_text(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) quoted.append(c == '"' || c == '\\' ? "\\" : "").push_back(c);
  return quoted + '"';
}

Result<std::vector<std::string>> read_erased_values(const std::string& path) {
  TRIBUTARY_ASSIGN(const std::string text, read_text_file(path));
  std::vector<std::string> values;
  for (const std::string& line : split(text, '\n')) {
    const std::string_view value = trim(line);
    // A spreadsheet's export would match nothing, and the erasure would pass for done.
    if (value.find_first_of("\t\r") != std::string_view::npos ||
        (value.size() > 1 && value.starts_with('"') && value.ends_with('"')))
      return fail(Errc::kInvalidArgument,
                  fmt::format("{} must have one value in each line, without quotes or other columns", path));
    if (!value.empty()) values.emplace_back(value);
  }
  if (values.empty()) return fail(Errc::kInvalidArgument, fmt::format("{} has no values", path));
  return values;
}

// Returns nothing of the values themselves, because scripts log what the command says.
std::string doubt_about(const std::vector<std::string>& values, const std::string& path) {
  static const re2::RE2 kChanged(R"(-?\d+\.\d*(?:[Ee][+-]?\d+)?|-?\d+[Ee][+-]\d+|.*[,;].*)");
  const auto count = std::ranges::count_if(
      values, [](const std::string& one) { return re2::RE2::FullMatch(one, kChanged); });
  return count == 0 ? ""
                    : fmt::format(
                          "{} of the {} lines in {} look like several columns, or like numbers that a "
                          "spreadsheet has changed. They match only exactly as they are written",
                          count, values.size(), path);
}

// A field may have a number or a text.
Result<ErasureFilter> filter_of_values(const ErasureChoice& choice) {
  static const re2::RE2 kWhole(R"(0|-?[1-9]\d*)");
  std::vector<std::string> values = choice.field.empty() ? choice.keys : choice.values, constants;
  std::string doubt;
  if (!choice.values_file.empty()) {
    TRIBUTARY_ASSIGN(const auto more, read_erased_values(choice.values_file));
    values.append_range(more);
    doubt = doubt_about(more, choice.values_file);
  }
  if (values.empty()) return fail(Errc::kInvalidArgument, "--field needs --value or --values-file");
  if (values.size() > kMostErasedValues)
    return fail(Errc::kInvalidArgument,
                fmt::format("one erasure takes at most {} values", kMostErasedValues));
  for (const std::string& value : values) {
    constants.push_back(as_filter_text(value));
    if (!choice.field.empty() && re2::RE2::FullMatch(value, kWhole)) constants.push_back(value);
  }
  const std::string subject =
      choice.field.empty() ? "key" : fmt::format("json({})", as_filter_text(choice.field));
  return ErasureFilter{fmt::format("{} in ({})", subject, fmt::join(constants, ",")), doubt};
}

}  // namespace

Result<ErasureFilter> filter_of(const ErasureChoice& choice) {
  const bool has_field = !choice.field.empty(),
             has_keys = !choice.keys.empty() || (!has_field && !choice.values_file.empty());
  if (int{!choice.filter.empty()} + int{has_keys} + int{has_field} != 1 ||
      (!has_field && !choice.values.empty()))
    return fail(Errc::kInvalidArgument,
                "choose the records in one way: --filter, --key, --values-file with keys, or --field with "
                "--value or --values-file");
  if (has_field && !choice.field.starts_with('/'))
    return fail(Errc::kInvalidArgument, "--field takes a JSON pointer, such as /customer or /customer/id");
  TRIBUTARY_ASSIGN(ErasureFilter filter,
                   choice.filter.empty() ? filter_of_values(choice) : ErasureFilter{choice.filter});
  if (!is_utf8(filter.text)) return fail(Errc::kInvalidArgument, "the filter, a key or a value is not UTF-8");
  TRIBUTARY_TRY(link::Filter::compile(filter.text, reports::kLongestErasureFilter));
  return filter;
}

}  // namespace tributary::ops
