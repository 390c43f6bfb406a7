// The Iceberg tables of topics. Its jobs run on the archive's pool, and stop with it.
#pragma once
#include "archive/archive_service.h"
#include "tributary/table/outside_catalog.h"
#include "tributary/table/place.h"

namespace tributary::broker {

class TableChecks;
class TableWriters;

class TableService {
 public:
  explicit TableService(ArchiveService& archive_service);
  ~TableService();

  void open(const BrokerOptions& options);  // after the archive; does nothing if there is none
  void stop();                              // before the archive
  void show(MetricSink& sink) const;
  // Fails with kNotFound if no table can have this name, or if there is no archive.
  Result<table::Place> place_of(const std::string& topic) const;

  ArchiveService& archive;
  std::unique_ptr<table::OutsideCatalog> outside;  // null: the tables are not published
  // Null: there is no archive.
  std::unique_ptr<TableWriters> writers;
  std::unique_ptr<TableChecks> checks;
};

}  // namespace tributary::broker
