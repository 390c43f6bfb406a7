#include "common/registry_calls.h"
#include "tributary/base/text.h"

namespace tributary::ops {
namespace {

constexpr size_t kMostComparedLines = 2000;  // of each text, between its first and its last change

std::vector<std::string> lines_of_schema(const SchemaVersion& version) {
  std::vector<std::string> lines = split(readable_text(version), '\n');
  for (const SchemaReference& one : version.references)
    lines.push_back(fmt::format("reference {}: {}, version {}", one.name, one.subject, one.version));
  return lines;
}

using SchemaLines = std::span<const std::string>;

// Keeps the longest common subsequence.
void diff_changed_lines(SchemaLines before, SchemaLines after, std::vector<DiffLine>& out) {
  size_t i = 0, j = 0;
  if (before.size() <= kMostComparedLines && after.size() <= kMostComparedLines) {
    std::vector common(before.size() + 1, std::vector<uint16_t>(after.size() + 1));  // from these lines on
    for (size_t a = before.size(); a-- > 0;) {
      for (size_t b = after.size(); b-- > 0;)
        common[a][b] =
            before[a] == after[b] ? common[a + 1][b + 1] + 1 : std::max(common[a + 1][b], common[a][b + 1]);
    }
    while (i < before.size() && j < after.size()) {
      const char change = before[i] == after[j] ? ' ' : common[i + 1][j] >= common[i][j + 1] ? '-' : '+';
      out.push_back({change, change == '+' ? after[j] : before[i]});
      i += change != '+' ? 1 : 0;
      j += change != '-' ? 1 : 0;
    }
  }
  for (const std::string& line : before.subspan(i)) out.push_back({'-', line});
  for (const std::string& line : after.subspan(j)) out.push_back({'+', line});
}

std::vector<DiffLine> diff_lines(SchemaLines before, SchemaLines after) {
  std::vector<DiffLine> out;
  for (; !before.empty() && !after.empty() && before.front() == after.front(); after = after.subspan(1)) {
    out.push_back({' ', before.front()});
    before = before.subspan(1);
  }
  const auto tail = static_cast<size_t>(
      std::mismatch(before.rbegin(), before.rend(), after.rbegin(), after.rend()).first - before.rbegin());
  diff_changed_lines(before.first(before.size() - tail), after.first(after.size() - tail), out);
  for (const std::string& line : before.last(tail)) out.push_back({' ', line});
  return out;
}

Result<int32_t> version_before(Session& session, const SchemaVersion& version) {
  TRIBUTARY_ASSIGN(const auto numbers,
                   ask_numbers(session.registry(), subject_path(version.subject) + "/versions"));
  const auto later = std::ranges::lower_bound(numbers, version.version);
  if (later != numbers.begin()) return *std::prev(later);
  return fail(Errc::kNotFound, fmt::format("{} has no version before {}", version.subject, version.version));
}

}  // namespace

Json to_json(const SchemaDiff& diff) {
  Json lines = Json::array();
  for (const auto& [change, text] : diff.lines)
    lines.push_back({{"change", change == ' '   ? "same"
                                : change == '-' ? "removed"
                                                : "added"},
                     {"text", text}});
  return {{"subject", diff.subject}, {"from", diff.from}, {"to", diff.to}, {"lines", std::move(lines)}};
}

Result<SchemaDiff> schema_diff(Session& session, const SchemaDiffOptions& options) {
  TRIBUTARY_ASSIGN(const SchemaVersion after, schema_get(session, {options.subject, options.to, -1, true}));
  TRIBUTARY_ASSIGN(const int32_t from, options.from ? *options.from : version_before(session, after));
  TRIBUTARY_ASSIGN(const SchemaVersion before, schema_get(session, {options.subject, from, -1, true}));
  return SchemaDiff{options.subject, before.version, after.version,
                    diff_lines(lines_of_schema(before), lines_of_schema(after))};
}

}  // namespace tributary::ops
