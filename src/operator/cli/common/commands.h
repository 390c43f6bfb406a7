// Each function adds a group of verbs with their options to the program. What a verb does is in the file of
// that name. Completion offers values by the type name of an option: TOPIC, GROUP, PROFILE, or words
// separated by bars.
#pragma once
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <memory>

#include "common/session.h"
#include "tributary/base/parse_number.h"

namespace tributary::cli {

void add_topic_commands(CLI::App& program, Session& session);
void add_group_commands(CLI::App& program, Session& session);
void add_txn_commands(CLI::App& program, Session& session);
void add_feature_commands(CLI::App& program, Session& session);
void add_acl_commands(CLI::App& program, Session& session);
void add_config_commands(CLI::App& program, Session& session);
void add_cluster_commands(CLI::App& program, Session& session);
void add_broker_commands(CLI::App& program, Session& session);
void add_quorum_commands(CLI::App& program, Session& session);
void add_link_commands(CLI::App& program, Session& session);
void add_replay_command(CLI::App& program, Session& session);
void add_archive_commands(CLI::App& program, Session& session);
void add_table_commands(CLI::App& program, Session& session);
void add_topic_erase(CLI::App& topic, Session& session);
void add_erasure_commands(CLI::App& program, Session& session);
void add_restore_command(CLI::App& program, Session& session);
void add_produce_command(CLI::App& program, Session& session);
void add_consume_command(CLI::App& program, Session& session);
void add_schema_commands(CLI::App& program, Session& session);
void add_quota_commands(CLI::App& program, Session& session);
void add_apply_command(CLI::App& program, Session& session);
void add_platform_commands(CLI::App& program, Session& session);
void add_tls_commands(CLI::App& program, Session& session);
void add_user_commands(CLI::App& program, Session& session);
void add_profile_commands(CLI::App& program, Session& session);
void add_completion_commands(CLI::App& program, Session& session);

// Returns options that live as long as the command. `verb` runs with them if the command line chooses it.
template <typename Options>
Options& bind_verb(CLI::App& command, Session& session,
                   const std::function<Status(Session&, const Options&)>& verb) {
  auto options = std::make_shared<Options>();
  command.callback([&session, options, verb] {
    session.verb = [options, verb](Session& running) { return verb(running, *options); };
  });
  return *options;
}

// For a verb that prints by itself.
template <typename AnySession, typename Options>
Options& bind(CLI::App& command, Session& session, Status (*verb)(AnySession&, const Options&)) {
  return bind_verb<Options>(command, session, verb);
}

// Shows a result as JSON or by `print`, and then its footnotes.
template <typename T, typename Options>
void show_result(Session& session, const T& result, const Options& options,
                 void (*print)(Output&, const T&, const Options&)) {
  if (session.out.json()) {
    session.out.print_json(to_json(result));
  } else {
    print(session.out, result, options);
  }
  session.report.pass_footnotes();
}

// For a verb that runs one operation, and shows its result.
template <typename T, typename Options>
Options& bind(CLI::App& command, Session& session, Result<T> (*operation)(ops::Session&, const Options&),
              void (*print)(Output&, const T&, const Options&)) {
  return bind_verb<Options>(command, session, [=](Session& running, const Options& options) -> Status {
    TRIBUTARY_ASSIGN(const T result, operation(running, options));
    show_result(running, result, options, print);
    return {};
  });
}

// The same, if the operation may have no result.
template <typename T, typename Options>
Options& bind(CLI::App& command, Session& session,
              Result<std::optional<T>> (*operation)(ops::Session&, const Options&),
              void (*print)(Output&, const T&, const Options&)) {
  return bind_verb<Options>(command, session, [=](Session& running, const Options& options) -> Status {
    TRIBUTARY_ASSIGN(const auto result, operation(running, options));
    if (result) show_result(running, *result, options, print);
    return {};
  });
}

// For an operation that reads from all brokers. If one is out of reach, a script must not take the rest for
// the whole, so only the error is shown.
template <typename T, typename Options>
Options& bind_whole(CLI::App& command, Session& session,
                    Result<T> (*operation)(ops::Session&, const Options&),
                    void (*print)(Output&, const T&, const Options&)) {
  return bind_verb<Options>(command, session, [=](Session& running, const Options& options) -> Status {
    TRIBUTARY_ASSIGN(const T result, operation(running, options));
    if (!running.report.early_end()) show_result(running, result, options, print);
    return {};
  });
}

// For a result of which only the report tells people.
template <typename T, typename Options>
void print_nothing(Output&, const T&, const Options&) {}

// The command and its verbs work whatever the profile says, and ask for no password.
inline void needs_no_cluster(CLI::App& command, Session& session) {
  command.preparse_callback([&session](size_t) { session.needs_cluster = false; });
}

// Adds an option that takes one value and may be repeated.
inline CLI::Option* add_list(CLI::App& command, const std::string& names, std::vector<std::string>& values,
                             const std::string& type, const std::string& description) {
  return command.add_option(names, values, description)->type_name(type)->allow_extra_args(false);
}

inline bool takes_value(const CLI::Option& option) { return option.get_items_expected_max() > 0; }

inline CLI::Validator at_least(int64_t least) {
  return CLI::Validator(
      [least](const std::string& text) {
        const auto number = parse_number<int64_t>(text);
        return number && *number >= least ? std::string()
                                          : fmt::format("expected a whole number of at least {}", least);
      },
      "");
}

}  // namespace tributary::cli
