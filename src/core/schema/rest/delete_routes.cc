// A soft delete hides versions, but their ids still resolve. Only then can a permanent one remove them.
#include "rest/exchange.h"

namespace tributary::schema::rest {
namespace {

Answer<void> check_unreferenced(const Exchange& exchange, const std::vector<VersionPtr>& doomed,
                                bool is_permanent) {
  const std::set<VersionPtr> leaving(doomed.begin(), doomed.end());
  for (const VersionPtr& version : doomed) {
    for (const VersionPtr& referrer : exchange.store.referrers(*version)) {
      if (leaving.contains(referrer) || (referrer->is_deleted && !is_permanent)) continue;
      if (!exchange.rights.has(Right::kList, referrer->subject))
        return refuse(
            kIsReferenced,
            "Version {} of '{}' is referenced by a subject that this user is not authorized to list",
            version->number, version->subject);
      return refuse(kIsReferenced,
                    "Version {} of '{}' is referenced by version {} of '{}'; delete that first",
                    version->number, version->subject, referrer->number, referrer->subject);
    }
  }
  return {};
}

// A topic that was taken over has no note of its highest id, which compaction would then forget. If a link
// has brought a higher one, that goes with the link's topic.
void remove_for_good(Exchange& exchange, const std::vector<VersionPtr>& doomed) {
  const std::string& subject = doomed.front()->subject;
  std::set<int32_t> ranges;
  for (const VersionPtr& version : doomed) {
    const int32_t range = (version->id - 1) / kIdsInRange;
    const auto [highest, noted_in] = exchange.store.highest_id(range);
    if (range != kSharedIdRange && ranges.insert(range).second)
      exchange.append({highest_id_record(highest, noted_in)});
    exchange.append(exchange.store.tombstones({Key::Kind::kSchema, subject, version->number}));
  }
  if (exchange.store.versions(subject).size() > doomed.size()) return;
  for (const Key::Kind kind : {Key::Kind::kDeleteSubject, Key::Kind::kConfig, Key::Kind::kMode})
    exchange.append(exchange.store.tombstones({kind, subject}));
}

std::string_view how_deleted(bool is_permanent) {
  return is_permanent ? "permanently deleted" : "soft-deleted";
}

}  // namespace

Answer<Json> delete_subject(Exchange& exchange) {
  const bool is_permanent = exchange.flag("permanent");
  REST_ASSIGN(const std::string subject, exchange.subject(Right::kDelete));
  REST_ASSIGN(const auto with_inherited, exchange.versions(subject, true));
  REST_TRY(exchange.check_writable(with_inherited.back()->subject));
  const std::vector<VersionPtr> all = exchange.store.versions(subject), live = live_ones(all);
  if (is_permanent && !live.empty())
    return refuse(kSubjectIsLive, "Subject '{}' was not deleted first before being permanently deleted",
                  subject);
  if (!is_permanent && live.empty())
    return refuse(kSubjectIsDeleted,
                  "Subject '{}' was soft deleted. Set permanent=true to delete permanently", subject);
  const std::vector<VersionPtr>& doomed = is_permanent ? all : live;
  REST_TRY(check_unreferenced(exchange, doomed, is_permanent));
  is_permanent ? remove_for_good(exchange, doomed)
               : exchange.append({deleted_subject_record(subject, all.back()->number)});
  exchange.outcome.change = fmt::format("{} the subject {:?}", how_deleted(is_permanent), subject);
  Json numbers = Json::array();
  for (const VersionPtr& version : doomed) numbers.push_back(version->number);
  return numbers;
}

Answer<Json> delete_version(Exchange& exchange) {
  const bool is_permanent = exchange.flag("permanent");
  const std::string_view number = exchange.names[1];
  REST_ASSIGN(const std::string subject, exchange.subject(Right::kDelete));
  REST_ASSIGN(const VersionPtr version,
              exchange.version(subject, number, is_permanent || (number != "latest" && number != "-1")));
  REST_TRY(exchange.check_writable(version->subject));
  if (is_permanent && !version->is_deleted)
    return refuse(kVersionIsLive, "Version {} of '{}' was not deleted first before being permanently deleted",
                  version->number, subject);
  if (!is_permanent && version->is_deleted)
    return refuse(kVersionIsDeleted,
                  "Version {} of '{}' was soft deleted. Set permanent=true to delete permanently",
                  version->number, subject);
  REST_TRY(check_unreferenced(exchange, {version}, is_permanent));
  Version deleted = *version;
  deleted.is_deleted = true;
  is_permanent ? remove_for_good(exchange, {version}) : exchange.append({record_of(deleted)});
  exchange.outcome.change =
      fmt::format("{} version {} of {:?}", how_deleted(is_permanent), version->number, subject);
  return Json(version->number);
}

// A context exists as long as it has subjects, so there is nothing to delete.
Answer<Json> delete_context(Exchange& exchange) {
  constexpr int kContextNotEmpty = 42211, kNoContent = 204;
  const std::string scope = exchange.here("");
  if (exchange.context.empty()) return refuse(405, "HTTP 405 Method Not Allowed");
  REST_TRY(exchange.need(Right::kDelete, scope));
  const auto is_inside = [&](const Store::Subject& one) { return context_of(one.name) == exchange.context; };
  if (std::ranges::any_of(exchange.store.subjects(scope), is_inside))
    return refuse(kContextNotEmpty, "The context '{}' is not empty; delete its subjects permanently first",
                  exchange.context);
  exchange.outcome.reply.status = kNoContent;
  return Json("");
}

}  // namespace tributary::schema::rest
