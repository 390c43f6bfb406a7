// Writes records through librdkafka and reports what became of each of them, within poll(). Only one thread
// may use it.
#pragma once
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "records/format.h"
#include "records/kafka_handle.h"
#include "records/wakeup.h"

namespace tributary::cli {

struct OutgoingRecord {
  uint64_t number = 0;  // the record's number in the input, from 1
  std::string topic;
  int32_t partition = -1;  // -1: the key decides
  std::optional<TimestampMs> timestamp;
  std::optional<std::string> key;
  std::optional<std::string> value;
  Headers headers;
};

class Producer {
 public:
  // This is called for each record, with an error if it was not acknowledged.
  using Report = std::function<void(const RecordView&, rd_kafka_resp_err_t error)>;

  // Wakes `wakeup` when there is something to poll for.
  static Result<std::unique_ptr<Producer>> create(
      Session& session, const std::vector<std::pair<std::string, std::string>>& settings, Wakeup& wakeup,
      Report report);

  // Queues the record, and waits if there is no room. If it cannot be queued, it is reported as failed.
  void send(const OutgoingRecord& record);
  // Runs the reports that are due.
  void poll();
  // Waits until every record has been reported. A second signal gives up those that are not acknowledged.
  // Returns false if the time ran out.
  bool flush(std::chrono::milliseconds at_most);

  // Returns an error once a broker has refused the login or a right. The remaining records are given up.
  Status status() { return refusal_of(handle_); }
  uint64_t sent() const { return sent_; }
  uint64_t pending() const { return sent_ - reported_; }

 private:
  Producer(Wakeup& wakeup, Report report) : wakeup_(wakeup), report_(std::move(report)) {}
  rd_kafka_resp_err_t enqueue(const OutgoingRecord& record);
  void report(const RecordView& record, rd_kafka_resp_err_t error);
  // Waits for reports; after the second signal the records that are left fail at once.
  void wait(std::chrono::milliseconds at_most);
  static void on_delivery(rd_kafka_t*, const rd_kafka_message_t* message, void* context);

  Wakeup& wakeup_;
  Report report_;
  uint64_t sent_ = 0;
  uint64_t reported_ = 0;
  KafkaHandle handle_;
  KafkaQueue events_;  // has to be destroyed before the handle
};

}  // namespace tributary::cli
