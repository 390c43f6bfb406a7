// Finds out what the cluster asks of the tables that this broker writes, and how far the leaders have
// archived their partitions. One thread at a time, which waits for the answers.
#pragma once
#include "archive/archive_service.h"
#include "archive/broker_reports.h"
#include "tributary/reports/tables.h"
#include "tributary/table/writer.h"

namespace tributary::broker {

// Tables are made from the archive, so any broker can write them, also those of deleted topics.
NodeId writer_of_table(const std::string& topic, const control::Image& image);

class TableSurvey {
 public:
  explicit TableSurvey(ArchiveService& service) : node_(service.node), brokers_(service.node, "tables") {}
  void stop() { brokers_.stop(); }  // see BrokerReports

  struct Found {
    control::ImagePtr image;
    std::map<std::string, table::Demand> demands;
  };
  // Has the topics that ask for a table, and `others`, as far as this broker writes their tables.
  Found take(const std::set<std::string>& others);

 private:
  using Partitions = std::map<std::pair<Uuid, int32_t>, reports::ArchivedPartition>;
  // Links had copied what their sources had before `copied` when the leaders said so, at `told`.
  struct Sources {
    TimestampMs copied = 0, told = 0;
    TimestampMs archived = 0;  // the last `copied` of which the archive has all records
  };

  Partitions ask_leader(const control::Image& image, NodeId leader);
  static TimestampMs complete_until(Sources& known, const Sources& reported);

  Node& node_;
  BrokerReports brokers_;
  std::map<Uuid, Sources> sources_;
};

}  // namespace tributary::broker
