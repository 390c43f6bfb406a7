// Explains the errors with which a source answers a fetch. Tributary's brokers add notes if the archive is
// the cause.
#pragma once
#include <fmt/format.h>

#include <string>

#include "tributary/wire/archive_notes.h"
#include "tributary/wire/error_code.h"

namespace tributary::link {

inline std::string describe_refusal(wire::ErrorCode code, const wire::ArchiveNotes& notes) {
  if (!notes.gaps.empty())
    return fmt::format("the source's archive does not have {}", to_string(notes.gaps[0]));
  if (!notes.fault.empty()) return fmt::format("the source {}", notes.fault);
  if (code == wire::ErrorCode::kTopicAuthorizationFailed)
    return "the source returned TOPIC_AUTHORIZATION_FAILED; grant the link's user READ on the topic there, "
           "and on @archive:TOPIC if the flow has archive: true";
  return fmt::format("the source returned {}", wire::error_name(code));
}

}  // namespace tributary::link
