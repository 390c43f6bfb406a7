// A generated platform, together with the model of what its links promise (scenarios/promise.h).
#pragma once
#include "scenarios/platform.h"
#include "scenarios/promise.h"

namespace tributary::sim::daemon::promise {

inline constexpr const char* kCentral = "central";
inline constexpr int kSourcePartitions = 2;

struct OperatedPlatform : Platform {
  explicit OperatedPlatform(Site& site) : Platform(site, kRegions) {}

  static std::string mirror_of(const Source& source) { return source.region + "." + source.name; }
  static TimestampMs time_of(int hour);           // hour 0 was more than two days ago
  static std::string folder_of(int hour);         // of the hourly files of kGathered
  bool has_topic(const std::string& name) const;  // in the centre

  // ---- the judges. Each ends the run if it finds a broken promise.

  // At any time: an hour with _SUCCESS has the rows of all that its sources had before its first file.
  void judge_marked_hours() const;
  // When all links can work: each owed record has arrived once or is named, and no finding is without cause.
  void judge_copies() const;
  // When the operator has also done what the links ask for: they deliver all that their sources have.
  void judge_delivery() const;

  Model model;
  // The last value of each key of the compacted topic `users`. Empty: the key is deleted.
  std::map<std::string, std::string> users;
  bool may_miss_tombstones = false;
  std::set<std::string> disturbed;       // mirrors whose link may need a decision of the operator
  std::set<std::string> kept_for_audit;  // mirrors whose retention the operator has set
};

}  // namespace tributary::sim::daemon::promise
