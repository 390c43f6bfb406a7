#include "common/confirm.h"

#include <unistd.h>

#include <iostream>

#include "tributary/base/streams.h"
#include "tributary/client/interrupt.h"

namespace tributary::cli {

namespace {

bool sees_only_output() { return isatty(STDERR_FILENO) == 0 && isatty(STDOUT_FILENO) != 0; }

}  // namespace

bool is_at_terminal() { return isatty(STDIN_FILENO) != 0; }

Status ask_to_confirm(std::string_view question) {
  const std::string prompt = fmt::format("{} [y/N] ", question);
  sees_only_output() ? void(print_whole(prompt)) : print_error(prompt);
  std::string answer;
  pollfd input{STDIN_FILENO, POLLIN, 0};
  if (Interrupt::poll({&input, 1}, std::chrono::hours(24)) > 0) std::getline(std::cin, answer);
  if (answer == "y" || answer == "Y" || answer == "yes") return {};
  return fail(Errc::kBusy, "not confirmed; nothing was deleted");
}

// A question that goes into a file or a pipe would never be answered.
Status confirm_losses(Session& session, const std::function<void(ops::Session&)>& dry_run) {
  const bool is_seen = isatty(STDERR_FILENO) != 0 || sees_only_output();
  if (session.no_confirm || session.preview.is_bound() || !is_at_terminal() || !is_seen) return {};
  ops::Session side;
  side.open(session.cluster().options());
  side.preview.record(side.now());
  dry_run(side);
  if (!side.report.loses_records()) return {};
  side.report.pass_footnotes();
  for (const Remark& remark : side.report.remarks())
    sees_only_output() ? void(print_whole(remark.text + "\n")) : session.report.note(remark.text);
  TRIBUTARY_TRY(ask_to_confirm("Delete these records?"));
  return session.preview.bind(side.preview.token());
}

void add_no_confirm(CLI::App& command, Session& session) {
  command.add_flag("--no-confirm", session.no_confirm, "Do not ask on a terminal before records are deleted");
}

}  // namespace tributary::cli
