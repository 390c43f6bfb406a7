#include "tributary/schema/names.h"

#include <fmt/format.h>

namespace tributary::schema {

SubjectName split_subject(std::string_view subject) {
  if (!subject.starts_with(":.")) return {{}, subject};
  const size_t end = subject.find(':', 1);
  if (end == std::string_view::npos) return {subject.substr(1), {}};
  return {subject.substr(1, end - 1), subject.substr(end + 1)};
}

std::string_view context_of(std::string_view subject) {
  const std::string_view context = split_subject(subject).context;
  return context.empty() ? kDefaultContext : context;
}

std::string qualified(std::string_view context, std::string_view subject) {
  const auto [own, name] = split_subject(subject);
  if (!own.empty()) context = own;
  const bool needs_prefix = context != kDefaultContext || name.starts_with(":.");
  return needs_prefix ? fmt::format(":{}:{}", context, name) : std::string(name);
}

std::string linked_subject(std::string_view link, std::string_view subject) {
  if (link.empty()) return qualified(kDefaultContext, subject);
  const std::string_view context = context_of(subject);
  return fmt::format(":.{}{}:{}", link, context == kDefaultContext ? "" : context,
                     split_subject(subject).name);
}

}  // namespace tributary::schema
