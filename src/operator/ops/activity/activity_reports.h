// Asks brokers the questions of src/broker/api/activity_report.h, and reads their answers.
#pragma once
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tributary/ops/session.h"

namespace tributary::ops {

struct ActivityRow {
  std::string name;            // if the row begins with a text
  std::vector<int64_t> cells;  // its numbers; none is below -1
};

struct ActivityReport {
  int64_t connections = 0, size_bytes = -1;
  bool is_off = false, has_archive = false;
  std::vector<ActivityRow> rows;
};

// Fails if the broker tells a fault, or if a part is malformed or has a row with fewer numbers. Pure.
Result<ActivityReport> parse_activity_report(const std::vector<std::string_view>& parts, size_t least_cells);

// Returns the sum of numbers that are not negative, or INT64_MAX if that is less. -1 counts as 0.
int64_t capped_sum(int64_t one, int64_t other);

// Splits a list so that a question with one of the pieces fits into the name of a setting.
std::vector<Json> split_for_questions(const Json& list);

// Asks several brokers at the same time, and waits only a few seconds for one. A broker that fails goes into
// the report, and is not asked again.
class ActivityInquiry {
 public:
  using Questions = std::map<int32_t, std::vector<Json>>;          // by broker
  using Reports = std::map<int32_t, std::vector<ActivityReport>>;  // one for each question

  explicit ActivityInquiry(Session& session) : session_(session) {}

  // Leaves out the brokers that fail, and those that do not know the questions.
  Result<Reports> ask(const Questions& questions, size_t least_cells);
  Result<Reports> ask_all(const Metadata& metadata, const std::vector<Json>& questions, size_t least_cells);
  const std::set<int32_t>& unknowing() const { return unknowing_; }

 private:
  Session& session_;
  std::set<int32_t> failed_, unknowing_;
};

// What the leader tells of a partition.
struct LeaderFacts {
  struct Found {
    Offset offset = -1;  // -1: there is no such record, or the broker had no time to look
    TimestampMs timestamp = -1;
  };

  int64_t size_bytes = 0;
  Offset start = 0, end = 0;  // of the committed records on its disk
  TimestampMs largest_timestamp = -1;
  bool is_archived = false;
  Offset unarchived = -1;  // the first such offset; -1: not known
  Offset expected_from = 0, expected_until = 0;
  TimestampMs hourly_until = -1;  // 0: not known; -1: it has no hourly files
  std::vector<Found> found = {};  // the first record from each of the asked times on
};

// Returns the facts by partition, for those in `topic` whose leader tells them.
Result<std::map<int32_t, LeaderFacts>> ask_leader_facts(ActivityInquiry& inquiry, const TopicInfo& topic,
                                                        const std::vector<TimestampMs>& times);

}  // namespace tributary::ops
