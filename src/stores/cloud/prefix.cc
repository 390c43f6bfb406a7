#include "tributary/cloud/prefix.h"

#include <fmt/format.h>

namespace tributary::cloud {
namespace {

template <typename T>
bool is_refused(const Result<T>& result) {
  return !result && result.error().code == Errc::kInvalidArgument;
}

}  // namespace

std::string cleaned_prefix(std::string_view prefix) {
  std::vector<std::string_view> folders;
  for (size_t slash; (slash = prefix.find('/')) != std::string_view::npos; prefix.remove_prefix(slash + 1)) {
    const std::string_view folder = prefix.substr(0, slash);
    if (folder == ".." && !folders.empty()) folders.pop_back();
    if (!folder.empty() && folder != "." && folder != "..") folders.push_back(folder);
  }
  folders.push_back(prefix);
  return fmt::format("{}", fmt::join(folders, "/"));
}

Prefix::Prefix(Client& client, std::string typed) : client_(client), typed_(std::move(typed)) {
  if (cleaned_prefix(typed_) == typed_) place_ = Place{typed_};
}

std::string Prefix::known() const {
  const Lock lock(mutex_);
  return place_ ? place_->prefix : typed_;
}

// Several threads may ask the store at the same time. None of them waits for another's timeout.
Result<std::string> Prefix::resolve(bool writes) {
  {
    const Lock lock(mutex_);
    if (place_ && (place_->is_proved || !writes)) return place_->prefix;
  }
  TRIBUTARY_ASSIGN(Place found, ask_store());
  const Lock lock(mutex_);
  if (!place_ || !place_->is_proved) place_ = std::move(found);
  if (place_->is_proved || !writes) return place_->prefix;
  return typed_;  // The store refuses all writes, and tells the caller why.
}

Result<Prefix::Place> Prefix::ask_store() {
  TRIBUTARY_ASSIGN(const bool is_in_use, has_objects(typed_));
  if (is_in_use) return Place{typed_};
  Status stored = put_mark(typed_);
  if (is_refused(stored)) {
    const std::string cleaned = cleaned_prefix(typed_);
    const Status control = put_mark(cleaned);
    if (is_refused(control)) return find("", false, control.error());
    TRIBUTARY_TRY(control);
    // Only a second refusal shows that the name was the reason, and not keys that were mended just now.
    stored = put_mark(typed_);
    if (is_refused(stored)) return Place{cleaned};
  }
  TRIBUTARY_TRY(stored);
  return find(kMark, true,
              {Errc::kInvalidArgument, fmt::format("{} accepts objects but does not list them: allow these "
                                                   "credentials to list objects, or set the prefix to '{}'",
                                                   client_.name(typed_), cleaned_prefix(typed_))});
}

// Returns the first spelling of the prefix under which the store lists objects that begin with `name`.
Result<Prefix::Place> Prefix::find(std::string_view name, bool is_proof, const Error& otherwise) {
  const std::string relative = typed_.substr(std::min(typed_.find_first_not_of('/'), typed_.size()));
  for (const std::string& spelling : {typed_, relative, cleaned_prefix(typed_)}) {
    TRIBUTARY_ASSIGN(const bool is_there, has_objects(spelling + std::string(name)));
    if (is_there) return Place{spelling, is_proof};
  }
  return tl::unexpected(otherwise);
}

Result<bool> Prefix::has_objects(const std::string& prefix) {
  // Asked for one key, MinIO does not list but looks up the prefix as an object, and finds it in any
  // spelling.
  const auto listing = client_.list({prefix, "", "", 2});
  if (is_refused(listing)) return false;
  TRIBUTARY_TRY(listing);
  return !listing->objects.empty();
}

}  // namespace tributary::cloud
