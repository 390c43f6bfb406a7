#include "tributary/ops/report.h"

#include <fmt/format.h>

#include <utility>

#include "tributary/base/text.h"
#include "tributary/client/kafka_error.h"

namespace tributary::ops {

void Report::failure(std::string_view what, wire::ErrorCode code, std::string_view message) {
  add_failure(what, client::describe(code, message), code);
}

void Report::failure(std::string_view what, std::string_view message) {
  add_failure(what, message, wire::ErrorCode::kNone);
}

void Report::add_failure(std::string_view what, std::string_view message, wire::ErrorCode code) {
  failed_ = true;
  missing_rights_.notice(message);
  say({true, printable(fmt::format("{}: {}", what, message)), code});
}

void Report::note(std::string_view text) { say({false, std::string(text)}); }

void Report::footnote(std::string text) {
  if (!listener_) return note(text);
  footnotes_.push_back(std::move(text));
}

void Report::warn(std::string_view text) { say({.text = std::string(text), .is_warning = true}); }

void Report::warn_last(std::string text) { listener_ ? footnote(std::move(text)) : warn(text); }

void Report::pass_footnotes() {
  in_footnotes_ = false;
  for (const std::string& text : std::exchange(footnotes_, {})) note(text);
}

void Report::end_early(Error error) {
  failed_ = true;
  missing_rights_.notice(error.message);
  if (!listener_) remarks_.push_back({true, printable(error.message)});
  early_end_ = std::move(error);
}

void Report::say(Remark remark) {
  if (listener_ && in_footnotes_) return footnote(std::move(remark.text));
  if (listener_) return listener_(remark.text);
  remarks_.push_back(std::move(remark));
}

}  // namespace tributary::ops
