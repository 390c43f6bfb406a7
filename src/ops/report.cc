#include "tributary/ops/report.h"

#include <fmt/format.h>

#include "tributary/base/text.h"
#include "tributary/client/kafka_error.h"

namespace tributary::ops {

void Report::failure(std::string_view what, wire::ErrorCode code, std::string_view message) {
  failure(what, client::describe(code, message));
}

void Report::failure(std::string_view what, std::string_view message) {
  failed_ = true;
  missing_rights_.notice(message);
  say({true, printable(fmt::format("{}: {}", what, message))});
}

void Report::note(std::string_view text) { say({false, std::string(text)}); }

void Report::say(Remark remark) {
  if (listener_) return listener_(remark.text);
  remarks_.push_back(std::move(remark));
}

}  // namespace tributary::ops
