// Asks brokers the questions of reports/activity.h, and reads their answers.
#pragma once
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tributary/ops/session.h"
#include "tributary/reports/activity.h"

namespace tributary::ops {

using reports::LeaderFacts;

// No topic has a longer name, and brokers do not measure the lag of a group that has.
inline constexpr size_t kLongestAsked = 255;

// For numbers that only add to a result: it waits for a few seconds at most, and nobody reads its report.
Session side_session(Session& session);
// Returns false if this login lacks the right, or the cluster does not say. To ask without it would be a
// denial in the audit log.
bool may_ask_for_activity(Cluster& cluster);

// By broker, an answer for each question.
template <typename Row>
using ActivityReports = std::map<int32_t, std::vector<reports::Activity<Row>>>;

// Fails if the broker tells a fault, or if a part is malformed. Pure.
template <typename Answer>
Result<Answer> read_activity(const reports::Parts& parts) {
  const std::string fault = reports::understood<reports::Fault>(parts.front()).fault;
  if (!fault.empty()) return fail(Errc::kUnsupported, fault);
  auto answer = reports::read_parts<Answer>(parts, -1);
  if (!answer) return fail(Errc::kCorruption, "its report is malformed; check its version");
  return answer;
}

// Returns the sum of numbers that are not negative, or INT64_MAX if that is less. -1 counts as 0.
int64_t capped_sum(int64_t one, int64_t other);

// Splits a list so that a question with one of the pieces fits into the name of a setting.
template <typename Item>
std::vector<std::vector<Item>> split_for_questions(const std::vector<Item>& list) {
  constexpr size_t kFullPiece = 24'000;
  std::vector<std::vector<Item>> pieces;
  size_t bytes = kFullPiece;
  for (const Item& item : list) {
    if (bytes >= kFullPiece) {
      pieces.emplace_back();
      bytes = 0;
    }
    pieces.back().push_back(item);
    bytes += reports::to_text(item).size() + 1;
  }
  return pieces;
}

// Asks several brokers at the same time, and waits only a few seconds for one. A broker that fails goes into
// the report, and is not asked again.
class ActivityInquiry {
 public:
  using Keys = std::map<int32_t, std::vector<std::string>>;  // of questions, by broker

  explicit ActivityInquiry(Session& session) : session_(session) {}

  // Leaves out the brokers that fail, and those that do not know the questions.
  template <typename Row>
  Result<ActivityReports<Row>> ask(const Keys& keys) {
    ActivityReports<Row> all;
    TRIBUTARY_TRY(ask_each(keys, [&](int32_t broker, const std::vector<reports::Parts>& told) -> Status {
      std::vector<reports::Activity<Row>> answers;
      for (const reports::Parts& parts : told) {
        TRIBUTARY_ASSIGN(answers.emplace_back(), read_activity<reports::Activity<Row>>(parts));
      }
      all[broker] = std::move(answers);
      return {};
    }));
    return all;
  }
  static Keys for_all(const Metadata& metadata, const std::vector<std::string>& keys);
  const std::set<int32_t>& unknowing() const { return unknowing_; }

 private:
  Status ask_each(const Keys& keys,
                  const std::function<Status(int32_t, const std::vector<reports::Parts>&)>& take);

  Session& session_;
  std::set<int32_t> failed_, unknowing_;
};

// Returns the facts by partition, for those in `topic` whose leader tells them.
Result<std::map<int32_t, LeaderFacts>> ask_leader_facts(ActivityInquiry& inquiry, const TopicInfo& topic,
                                                        const std::vector<TimestampMs>& times);

}  // namespace tributary::ops
