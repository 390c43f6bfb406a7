#include "tributary/archive/store_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/archive/write_once.h"

namespace tributary::archive {
namespace {

Status check_listing(ObjectStore& store, const std::string& key, size_t size) {
  // Brokers list from a key on, so the check does that too.
  const std::string before = key.substr(0, key.size() - 1);
  bool is_listed = false;
  TRIBUTARY_TRY(list_all(store, {before, before, ""}, [&](const Listing& part) {
    for (const Listing::Object& object : part.objects)
      is_listed = is_listed || (object.key == key && object.size == size);
  }));
  if (is_listed) return {};
  return fail(Errc::kInvalidArgument,
              fmt::format("the store has accepted {}, but does not list it; check the prefix, and that the "
                          "store lists new objects at once",
                          key));
}

Status check_range(ObjectStore& store, const std::string& key, std::string_view content) {
  constexpr size_t kLength = 16;  // of the unique part, which a full stop follows
  const size_t position = content.size() - kLength - 1;
  TRIBUTARY_ASSIGN(const auto part, store.get(key, position, kLength));
  if (as_text(part) == content.substr(position, kLength)) return {};
  return fail(Errc::kInvalidArgument, fmt::format("the store returns different content for {} than was "
                                                  "written; check for a cache or a proxy in front of it",
                                                  key));
}

Status check_conditional_write(ObjectStore& store, const std::string& key) {
  Status stored =
      store.put_new(key, as_bytes(std::string_view("A conditional write has replaced this object.")));
  if (!stored) return stored.error().code == Errc::kExists ? Status{} : stored;
  return fail(Errc::kInvalidArgument,
              fmt::format("the store ignored a conditional write and replaced {}, so hourly files can "
                          "contain duplicate records after a leader change; upgrade the store",
                          key));
}

Status check_removal(ObjectStore& store, const std::string& key) {
  TRIBUTARY_TRY(store.remove(key));
  TRIBUTARY_ASSIGN(const Listing left, store.list({key, "", ""}));
  if (left.objects.empty() || left.objects.front().key != key) return {};
  return fail(Errc::kInvalidArgument, fmt::format("the store still lists {} after its deletion", key));
}

}  // namespace

std::string_view name_of(Ability ability) {
  constexpr std::string_view kNames[] = {"write", "list", "read a range", "write conditionally", "delete"};
  return kNames[static_cast<size_t>(ability)];
}

std::vector<CheckedAbility> check_store(ObjectStore& store, const std::string& key, uint64_t unique,
                                        const CheckOptions& options) {
  std::vector<CheckedAbility> checked;
  const auto note = [&](Ability ability, const Status& status) {
    checked.push_back({ability, status ? "" : status.error().message});
    return status.has_value();
  };
  const std::string content = fmt::format("A broker checks the store with this object: {:016x}.", unique);
  const auto written = replace_or_add_version(store, key, as_bytes(content), options.now_ms);
  if (!note(Ability::kWrite, written.map([](const std::string&) {}))) return checked;
  const bool is_write_once = checked.back().is_write_once = *written != key;
  note(Ability::kList, check_listing(store, *written, content.size()));
  note(Ability::kReadRange, check_range(store, *written, content));
  if (options.conditional_write) note(Ability::kConditionalWrite, check_conditional_write(store, *written));
  if (!options.remove || is_write_once) return checked;
  const Status removed = check_removal(store, key);
  // The object may have been new, so that its write has not shown the kind of the bucket.
  const auto again =
      removed ? key : replace_or_add_version(store, key, as_bytes(content + ' '), options.now_ms);
  checked.front().is_write_once = again && *again != key;
  if (!checked.front().is_write_once) note(Ability::kDelete, removed);
  return checked;
}

bool keeps_records(const std::vector<CheckedAbility>& checked) {
  return std::ranges::all_of(checked, [](const CheckedAbility& one) {
    return one.fault.empty() || one.ability == Ability::kConditionalWrite || one.ability == Ability::kDelete;
  });
}

}  // namespace tributary::archive
