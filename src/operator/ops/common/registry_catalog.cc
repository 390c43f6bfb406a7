#include "common/registry_catalog.h"

#include "common/registry_calls.h"
#include "tributary/http/uri.h"
#include "tributary/schema/stored.h"

namespace tributary::ops {
namespace {

constexpr size_t kDeepestReference = 100;

// A reference stays in the context of the subject that has it, unless it names one.
std::string in_context_of(std::string_view referrer, const std::string& subject) {
  if (!referrer.starts_with(":.") || subject.starts_with(":.")) return subject;
  return std::string(referrer.substr(0, referrer.find(':', 1) + 1)) + subject;
}

}  // namespace

Result<schema::SchemaPtr> RegistryCatalog::find(const schema::SchemaName& name, std::string_view subject) {
  const bool is_id = std::holds_alternative<int32_t>(name);
  std::string target = fmt::format("/schemas/{}/{}", is_id ? "ids" : "guids", schema::to_text(name));
  if (is_id && !subject.empty()) target += "?subject=" + http::encode_component(subject);
  if (const auto known = schemas_.find(target); known != schemas_.end()) return known->second;
  if (now_() >= forget_at_) {
    misses_.clear();
    failure_.reset();
  }
  if (const auto missed = misses_.find(target); missed != misses_.end())
    return tl::unexpected(missed->second);
  if (failure_) return tl::unexpected(*failure_);
  if (misses_.size() == kMostMisses)
    return fail(Errc::kNotFound,
                fmt::format("the registry is not asked, because it lacked {} other ids", kMostMisses));
  if (schemas_.size() >= kMostSchemas || bytes_ >= kMostBytes) {
    schemas_.clear();
    bytes_ = 0;
  }
  loads_ = 0;
  auto found = load(target, subject, 0);
  if (found) return found;
  Error& error = found.error();
  const bool is_miss = schema::is_verdict(error) || error.code == Errc::kDenied;
  if (error.code == Errc::kDenied || error.code == Errc::kUnsupported)
    error.code = Errc::kNotFound;  // to wait is useless
  if (misses_.empty() || !is_miss) forget_at_ = now_() + kPauseMs;
  if (is_miss) {
    misses_.emplace(std::move(target), error);
  } else {
    failure_ = error;
  }
  return found;
}

Result<schema::SchemaPtr> RegistryCatalog::load(const std::string& target, std::string_view subject,
                                                size_t depth) {
  if (const auto known = schemas_.find(target); known != schemas_.end()) return known->second;
  if (depth > kDeepestReference || ++loads_ > kMostSchemas || bytes_ > 2 * kMostBytes)
    return fail(Errc::kInvalidArgument,
                "the schema's references form a circle, or there are too many of them");
  TRIBUTARY_ASSIGN(const SchemaVersion found, ask_schema_version(registry_, target));
  std::vector<schema::Import> imports;
  for (const SchemaReference& reference : found.references) {
    const std::string other =
        in_context_of(found.subject.empty() ? subject : found.subject, reference.subject);
    TRIBUTARY_ASSIGN(schema::SchemaPtr imported,
                     load(version_path(other, reference.version) + "?deleted=true", other, depth + 1));
    imports.push_back({reference.name, std::move(imported)});
  }
  auto parsed = schema::parse_stored(found.type, found.text, std::move(imports));
  if (!parsed) return fail(Errc::kInvalidArgument, "the schema cannot be read: " + parsed.error().message);
  bytes_ += found.text.size();
  return schemas_[target] = std::move(*parsed);
}

}  // namespace tributary::ops
