// Says why a record was not delivered. librdkafka has only an error code for that; the cause is in the state
// and the settings of the topic, which are read once for each partition and code. One thread.
#pragma once
#include <map>
#include <string>
#include <tuple>

#include "records/format.h"
#include "records/kafka_handle.h"
#include "tributary/client/cluster.h"

namespace tributary::cli {

class DeliveryFaults {
 public:
  explicit DeliveryFaults(const Cluster& cluster);

  // Returns "NAME: text".
  std::string explain(const RecordView& record, rd_kafka_resp_err_t code);

 private:
  std::string find_cause(const RecordView& record, rd_kafka_resp_err_t code);
  // Returns what keeps the record from being written, or an empty text if all is well by now.
  Result<std::string> find_obstacle(std::string topic, int32_t partition);
  Result<std::string> find_disk_fault(int32_t leader, const std::string& topic, int32_t partition);
  // Returns why the broker refused the record's batch, or an empty text if the error code says all.
  Result<std::string> find_refusal(const RecordView& record, wire::ErrorCode code);
  Result<std::string> explain_size(const std::string& topic, const std::string& limit,
                                   std::string_view more = {});
  Result<std::string> explain_invalid_record(const std::string& topic, bool has_key);
  Result<std::string> explain_timestamp(const std::string& topic);
  Result<std::string> explain_topic(const std::string& topic);
  Result<std::string> explain_partition(const std::string& topic);
  Result<std::string> explain_mirror(const std::string& topic);
  Result<std::string> topic_config(const std::string& topic, const std::string& key);

  Cluster cluster_;
  std::map<std::tuple<std::string, int32_t, rd_kafka_resp_err_t, bool>, std::string> known_;
};

}  // namespace tributary::cli
