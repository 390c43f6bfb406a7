#include "erasures/selector_files.h"

#include <fmt/format.h>

#include <ranges>
#include <set>

#include "tributary/crypto/hash.h"

namespace tributary::broker {
namespace {

constexpr std::string_view kSelectorFile = "erasure-filter-";

// A topic's name can be too long for that of a file.
std::string selector_file_name(const std::string& id, const std::string& topic) {
  return fmt::format("{}{}-{:.16}", kSelectorFile, id, crypto::sha256_hex(topic));
}

}  // namespace

Result<std::optional<reports::ErasureSelector>> SelectorFiles::read(const std::string& name) {
  const auto text = storage::read_file(*fs_, fmt::format("{}/{}", folder_, name));
  if (!text && text.error().code != Errc::kNotFound) return tl::unexpected(text.error());
  reports::ErasureSelector selector;
  if (!text || !reports::Reader().read(*text, selector)) return std::nullopt;
  return selector;
}

Result<std::optional<reports::ErasureSelector>> SelectorFiles::recall(const std::string& id,
                                                                      const std::string& topic) {
  const Lock lock(mutex_);
  return read(selector_file_name(id, topic));
}

Status SelectorFiles::keep(const reports::ErasureSelector& selector) {
  const Lock lock(mutex_);
  TRIBUTARY_ASSIGN(const auto kept, read(selector_file_name(selector.id, selector.topic)));
  if (kept && kept->revision >= selector.revision) return {};
  return storage::write_file_atomically(
      *fs_, fmt::format("{}/{}", folder_, selector_file_name(selector.id, selector.topic)),
      reports::to_text(selector));
}

// An order that has failed can leave a file with the same filter, or a part of one. That must not outlive the
// proof either.
Status SelectorFiles::remove(const std::string& name, const std::vector<reports::Erasure>& erasures) {
  constexpr size_t kIdLength = 12;
  const auto ids = erasures | std::views::transform(&reports::Erasure::id) | std::ranges::to<std::set>();
  TRIBUTARY_ASSIGN(const auto own, read(name));
  TRIBUTARY_ASSIGN(const auto entries, fs_->list(folder_));
  for (const storage::DirectoryEntry& entry : entries) {
    if (entry.name == name || !entry.name.starts_with(kSelectorFile)) continue;
    const bool is_partial = entry.name.ends_with(".tmp");
    if (!is_partial && ids.contains(entry.name.substr(kSelectorFile.size(), kIdLength))) continue;
    TRIBUTARY_ASSIGN(const auto other, read(entry.name));
    if (is_partial || !other || (own && other->filter == own->filter))
      TRIBUTARY_TRY(fs_->remove(fmt::format("{}/{}", folder_, entry.name)));
  }
  const Status removed = fs_->remove(fmt::format("{}/{}", folder_, name));
  return removed || removed.error().code == Errc::kNotFound ? fs_->sync_directory(folder_) : removed;
}

Status SelectorFiles::forget(const std::string& id, const std::string& topic,
                             const std::vector<reports::Erasure>& erasures) {
  const Lock lock(mutex_);
  return remove(selector_file_name(id, topic), erasures);
}

bool SelectorFiles::tidy(const std::vector<reports::Erasure>& erasures, int64_t now_ns) {
  constexpr int64_t kLongestBeginNs = 600'000'000'000;
  std::map<std::string, bool> is_needed;
  for (const reports::Erasure& one : erasures)
    is_needed[selector_file_name(one.id, one.topic)] = one.step == reports::Erasure::kErasing;
  const Lock lock(mutex_);
  auto earlier = std::exchange(unknown_since_ns_, {});
  bool has_files = false;
  for (const storage::DirectoryEntry& entry :
       fs_->list(folder_).value_or(std::vector<storage::DirectoryEntry>())) {
    if (entry.is_directory || !entry.name.starts_with(kSelectorFile)) continue;
    const auto known = is_needed.find(entry.name.substr(0, entry.name.find('.')));
    if (known == is_needed.end())
      unknown_since_ns_[entry.name] = earlier.try_emplace(entry.name, now_ns).first->second;
    const bool stays =
        known != is_needed.end() ? known->second : now_ns - unknown_since_ns_[entry.name] < kLongestBeginNs;
    has_files |= stays || !remove(entry.name, erasures);
  }
  return has_files;
}

}  // namespace tributary::broker
