// The reports that a broker serves as if they were its settings. tributary/reports describes them.
#pragma once
#include <span>

#include "shard/shard.h"
#include "tributary/reports/report.h"

namespace tributary::broker {

struct ServedReport {
  using Right = std::optional<security::AclOperation>;

  std::string_view name;  // an argument follows if it ends with a slash or a dot
  // What the caller needs on the cluster beside DESCRIBE_CONFIGS. What needs ALTER is noted in the audit log.
  Right (*right)(std::string_view argument) = [](std::string_view) { return Right(); };
  // One of these two is set. `tell` answers at once; it is left out if the right is missing. `ask` calls
  // `done` once, on any thread; a request gets only the first such report, or is refused.
  reports::Parts (*tell)(Shard& shard) = nullptr;
  void (*ask)(Shard& shard, std::string_view argument, reports::TakeParts done) = nullptr;

  bool is_named_by(std::string_view key) const {
    return name.ends_with('/') || name.ends_with('.') ? key.starts_with(name) : key == name;
  }
};

std::span<const ServedReport> served_reports();

}  // namespace tributary::broker
