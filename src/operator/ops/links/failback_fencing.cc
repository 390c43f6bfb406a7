#include "links/failback_fencing.h"

#include <fmt/format.h>

#include <set>

#include "links/failback_risk.h"
#include "transactions/transactions.h"
#include "tributary/base/text.h"
#include "tributary/ops/topics.h"

namespace tributary::ops {
namespace {

// Hanging transactions are left out, because nobody can commit them.
Result<std::set<std::string>> ongoing_ids(Session& session, const std::set<std::string>& topics) {
  TRIBUTARY_ASSIGN(const Metadata metadata,
                   existing_topics(session.cluster(), std::vector(topics.begin(), topics.end())));
  TRIBUTARY_ASSIGN(const auto transactions, judge_transactions(session, metadata));
  if (session.report.failed()) return fail(Errc::kBusy, session.report.remarks().front().text);
  std::set<std::string> ids;
  for (const JudgedTransaction& one : transactions) {
    if (one.verdict != TxnVerdict::kHanging && one.owner && one.owner->is_ongoing())
      ids.insert(one.owner->id);
  }
  return ids;
}

Status fence_writers(Session& session, const std::set<std::string>& topics, bool dry_run) {
  Session side;
  side.open(session.cluster().options());
  TRIBUTARY_ASSIGN(const auto ids, ongoing_ids(side, topics));
  for (const std::string& id : ids) {
    if (!dry_run) TRIBUTARY_TRY(txn_abort(side, {.id = id, .topic = ""}));
    session.report.warn_last(
        fmt::format("the failback {} the open transaction of '{}', so that its producer cannot commit it",
                    dry_run ? "would abort" : "has aborted", printable(id)));
  }
  return {};
}

}  // namespace

Status fence_open_transactions(Session& session, const std::vector<FailbackCut>& cuts,
                               const LinkFailbackOptions& options) {
  std::set<std::string> topics;
  for (const FailbackCut& cut : cuts)
    if (cut.stable < cut.end) topics.insert(cut.topic);
  if (topics.empty()) return {};
  Status fenced = fence_writers(session, topics, options.dry_run);
  if (fenced || fenced.error().code == Errc::kCancelled) return fenced;
  const std::string risk = fmt::format(
      "cannot abort the open transactions, so a producer could commit one whose records are lost: {}",
      fenced.error().message);
  return require_force(session, options, risk, "Repeat the command");
}

}  // namespace tributary::ops
