#include "partitions/cleaner_checkpoints.h"

#include "partitions/read_checkpoint.h"

namespace tributary::broker {

using storage::kCleanerCheckpoint;
using storage::TopicPartition;

Status CleanerCheckpoints::read() {
  for (size_t i = 0; i < directories_.size(); ++i) {
    TRIBUTARY_ASSIGN(read_[i], read_checkpoint(*directories_[i], kCleanerCheckpoint,
                                               "compacted logs are cleaned from the beginning"));
  }
  return {};
}

bool CleanerCheckpoints::knows_all() const {
  return std::ranges::all_of(read_, [](const Read& read) { return read.has_value(); });
}

std::optional<Offset> CleanerCheckpoints::find(size_t directory, const TopicPartition& name) const {
  if (!read_[directory]) return INT64_MAX;
  const auto found = read_[directory]->find(name);
  return found == read_[directory]->end() ? std::nullopt : std::optional(found->second);
}

void CleanerCheckpoints::opened(size_t directory, const TopicPartition& name, Offset first_dirty) {
  if (!find(directory, name)) return;
  const Lock lock(mutex_);
  kept_[directory][name] = first_dirty;
}

Status CleanerCheckpoints::settle() {
  const Lock lock(mutex_);
  for (size_t i = 0; i < directories_.size(); ++i) {
    if (kept_[i] != read_[i]) TRIBUTARY_TRY(directories_[i]->write_checkpoint(kCleanerCheckpoint, kept_[i]));
  }
  return {};
}

Status CleanerCheckpoints::set(const std::string& directory, const TopicPartition& name, Offset first_dirty) {
  const Lock lock(mutex_);
  for (size_t i = 0; i < directories_.size(); ++i) {
    if (directories_[i]->partition_path(name) != directory) continue;
    auto next = kept_[i];
    next[name] = first_dirty;
    TRIBUTARY_TRY(directories_[i]->write_checkpoint(kCleanerCheckpoint, next));
    kept_[i] = std::move(next);
  }
  return {};
}

void CleanerCheckpoints::lower(const TopicPartition& name, Offset first_dirty) {
  const Lock lock(mutex_);
  for (size_t i = 0; i < directories_.size(); ++i) {
    const auto kept = kept_[i].find(name);
    if (kept == kept_[i].end() || kept->second <= first_dirty) continue;
    kept->second = first_dirty;
    forgotten_[i] = true;
  }
}

void CleanerCheckpoints::forget(const TopicPartition& name) {
  const Lock lock(mutex_);
  for (size_t i = 0; i < directories_.size(); ++i) {
    if (kept_[i].erase(name) > 0) forgotten_[i] = true;
  }
}

Status CleanerCheckpoints::write_forgotten(size_t directory) {
  const Lock lock(mutex_);
  if (!forgotten_[directory]) return {};
  TRIBUTARY_TRY(directories_[directory]->write_checkpoint(kCleanerCheckpoint, kept_[directory]));
  forgotten_[directory] = false;
  return {};
}

}  // namespace tributary::broker
