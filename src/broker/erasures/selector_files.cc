#include "erasures/selector_files.h"

#include <fmt/format.h>

#include "tributary/crypto/hash.h"

namespace tributary::broker {
namespace {

constexpr std::string_view kSelectorFile = "erasure-filter-";

// A topic's name can be too long for that of a file.
std::string selector_file_name(const std::string& id, const std::string& topic) {
  return fmt::format("{}{}-{:.16}", kSelectorFile, id, crypto::sha256_hex(topic));
}

}  // namespace

Result<std::optional<reports::ErasureSelector>> SelectorFiles::read(const std::string& id,
                                                                    const std::string& topic) {
  const auto text = storage::read_file(*fs_, fmt::format("{}/{}", folder_, selector_file_name(id, topic)));
  if (!text && text.error().code != Errc::kNotFound) return tl::unexpected(text.error());
  reports::ErasureSelector selector;
  if (!text || !reports::Reader().read(*text, selector)) return std::nullopt;
  return selector;
}

Result<std::optional<reports::ErasureSelector>> SelectorFiles::recall(const std::string& id,
                                                                      const std::string& topic) {
  const Lock lock(mutex_);
  return read(id, topic);
}

Status SelectorFiles::keep(const reports::ErasureSelector& selector) {
  const Lock lock(mutex_);
  TRIBUTARY_ASSIGN(const auto kept, read(selector.id, selector.topic));
  if (kept && kept->revision >= selector.revision) return {};
  return storage::write_file_atomically(
      *fs_, fmt::format("{}/{}", folder_, selector_file_name(selector.id, selector.topic)),
      reports::to_text(selector));
}

Status SelectorFiles::forget(const std::string& id, const std::string& topic) {
  const Lock lock(mutex_);
  for (const char* ending : {"", ".tmp"}) {
    Status removed = fs_->remove(fmt::format("{}/{}{}", folder_, selector_file_name(id, topic), ending));
    if (!removed && removed.error().code != Errc::kNotFound) return removed;
  }
  return fs_->sync_directory(folder_);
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
    has_files |= stays || !fs_->remove(fmt::format("{}/{}", folder_, entry.name));
  }
  return has_files;
}

}  // namespace tributary::broker
