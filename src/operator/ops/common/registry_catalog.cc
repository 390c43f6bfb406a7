#include "common/registry_catalog.h"

#include <fmt/format.h>

namespace tributary::ops {

Result<schema::SchemaPtr> RegistryCatalog::find(const schema::SchemaName& name, std::string_view subject) {
  if (schema::SchemaPtr known = remote_.kept(name, subject)) return known;
  std::pair wanted(name, std::string(subject));
  if (now_() >= forget_at_) {
    misses_.clear();
    failure_.reset();
  }
  if (const auto missed = misses_.find(wanted); missed != misses_.end())
    return tl::unexpected(missed->second);
  if (failure_) return tl::unexpected(*failure_);
  if (misses_.size() == kMostMisses)
    return fail(
        Errc::kNotFound,
        fmt::format(
            "the schema registry is no longer queried, because {} other schema IDs were not found in it",
            kMostMisses));
  auto found = remote_.fetch(name, subject);
  if (found) return found;
  Error& error = found.error();
  const bool is_miss = schema::is_verdict(error) || error.code == Errc::kDenied;
  if (error.code == Errc::kDenied || error.code == Errc::kUnsupported)
    error.code = Errc::kNotFound;  // to wait is useless
  if (misses_.empty() || !is_miss) forget_at_ = now_() + kPauseMs;
  if (is_miss) {
    misses_.emplace(std::move(wanted), error);
  } else {
    failure_ = error;
  }
  return found;
}

}  // namespace tributary::ops
