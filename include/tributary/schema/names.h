// The names of the registry's topics, and of subjects and contexts. Pure functions.
//
// A context is a separate space of subjects and ids. `:.eu:orders-value` is a subject in the context `.eu`,
// and `:.eu:` stands for that context as a whole. Subjects of the default context `.` have no such prefix.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

namespace tributary::schema {

inline constexpr std::string_view kDefaultContext = ".";

// Each cluster of a platform assigns ids from a range of its own.
inline constexpr int32_t kIdsInRange = 100'000'000;
// The ids above the ranges that can be configured. All clusters without a range share them, and each counts
// on from a start of its own. So here, only a cluster's own ids count as its highest.
inline constexpr int32_t kSharedIdRange = 21;

struct SubjectName {
  std::string_view context;  // empty if the text names none
  std::string_view name;
};
SubjectName split_subject(std::string_view subject);
std::string_view context_of(std::string_view subject);
// Puts the subject into `context` unless it names one. Equal subjects give equal texts.
std::string qualified(std::string_view context, std::string_view subject);
// Returns the name that a subject of the link's source has here. An empty link changes nothing.
std::string linked_subject(std::string_view link, std::string_view subject);

}  // namespace tributary::schema
