#include "tables/table_service.h"

#include "tables/table_checks.h"
#include "tables/table_writers.h"
#include "tributary/broker/broker.h"
#include "tributary/control/topic_names.h"

namespace tributary::broker {

TableService::TableService(ArchiveService& archive_service) : archive(archive_service) {}
TableService::~TableService() = default;

void TableService::open(const BrokerOptions& options) {
  if (!archive.store) return;
  if (options.open_table_catalog) outside = options.open_table_catalog(archive.cancelled);
  writers = std::make_unique<TableWriters>(archive, *options.values, outside.get());
  checks = std::make_unique<TableChecks>(archive, writers->options().batch_limit);
}

void TableService::stop() {
  archive.problems.stop();
  if (writers) writers->stop();
}

void TableService::show(MetricSink& sink) const {
  if (writers) writers->show(sink);
}

Result<table::Place> TableService::place_of(const std::string& topic) const {
  if (!archive.store) return fail(Errc::kNotFound, "there are no tables, because this broker has no archive");
  if (control::topic_name_fault(topic))
    return fail(Errc::kNotFound, "there is no such table: no topic can have this name");
  return table::Place{*archive.store, archive.node.cluster_id, topic};
}

}  // namespace tributary::broker
