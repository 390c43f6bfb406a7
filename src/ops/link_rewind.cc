#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "tributary/base/time_text.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/link_verbs.h"
#include "tributary/ops/links.h"
#include "typed_time.h"

namespace tributary::ops {
namespace {

Result<std::string> choose_flow(const LinkStatus& link, const std::string& wanted) {
  const std::vector<std::string> names = gatherings_of(link);
  if (wanted.empty() && names.size() == 1) return names.front();
  if (std::ranges::find(names, wanted) != names.end()) return wanted;
  if (names.empty())
    return fail(Errc::kInvalidArgument, fmt::format("link {} has no flow that gathers", link.name));
  return fail(Errc::kInvalidArgument, fmt::format("--flow must be one of: {}", fmt::join(names, ", ")));
}

Result<std::string> place_of(Session& session, const LinkRewindOptions& options) {
  if (!options.offset.empty()) return options.offset;
  if (options.time.empty()) return fail(Errc::kInvalidArgument, "give --to-time or --to-offset");
  TRIBUTARY_ASSIGN(const TimestampMs time, parse_typed_time(options.time, session.now()));
  session.report.note("the flow reads again from " + describe_time(time, session.now()));
  return to_rfc3339(time);
}

}  // namespace

Status link_rewind(Session& session, const LinkRewindOptions& options) {
  TRIBUTARY_ASSIGN(const LinkStatus link, find_link(session, options.name));
  TRIBUTARY_ASSIGN(const std::string flow, choose_flow(link, options.flow));
  TRIBUTARY_ASSIGN(const std::string place, place_of(session, options));
  const std::string key = rewind_key(link.name, flow);
  TRIBUTARY_ASSIGN(const int64_t number, next_rewind(session, key));
  const ConfigChange change{ConfigOperation::kSet, key, json_text(Json{{"number", number}, {"to", place}})};
  TRIBUTARY_ASSIGN(const bool changed, change_records(session, link.name, {change}));
  if (!changed) return {};
  Table table({"FLOW", "REWOUND-TO"});
  table.add({flow, place});
  session.out.show(table, Json::array({{{"flow", flow}, {"to", place}}}));
  return {};
}

}  // namespace tributary::ops
