#include "tributary/cli/daemon_arguments.h"

#include <sstream>

#include "repeats.h"
#include "tributary/cli/streams.h"

namespace tributary::cli {

Result<DaemonArguments> parse_daemon_arguments(int argc, char** argv) {
  DaemonArguments arguments;
  CLI::App app{"A Kafka-compatible message broker"};
  app.set_version_flag("--version", TRIBUTARY_VERSION);
  app.add_option("--config", arguments.yaml_files,
                 "YAML configuration file; several files are merged in order");
  app.add_option("--properties", arguments.properties_files,
                 "Java properties file, such as Kafka's server.properties");
  app.add_option("--set", arguments.overrides,
                 "set name=value; overrides configuration files, and an earlier --set");
  app.add_flag("--check-config", arguments.check_config, "check the configuration and exit");
  app.add_option("--adopt-check", arguments.adopt_check,
                 "check whether the broker can take over the data directory of a stopped Apache Kafka, and "
                 "exit; changes nothing");
  CLI::Option* rebuild =
      app.add_flag("--rebuild-quorum", arguments.rebuild_quorum,
                   "make this stopped node the only controller that votes, and exit; for a "
                   "cluster that has lost most of its controllers for good");
  app.add_flag("--dry-run", arguments.dry_run,
               "show what --rebuild-quorum would keep and lose; changes nothing")
      ->needs(rebuild);
  app.add_flag("--print-defaults", arguments.print_defaults,
               "print all settings with their defaults as YAML and exit");
  app.add_flag("--print-config-docs", arguments.print_docs, "print docs/reference/configuration.md and exit");
  app.add_flag("--print-protocol-docs", arguments.print_protocol,
               "print docs/reference/protocol.md and exit");
  app.add_option("--ready-fd", arguments.ready_fd,
                 "write READY to this file descriptor when the broker is ready");
  try {
    parse_command_line(app, argc, argv);
  } catch (const CLI::ParseError& error) {
    std::ostringstream help;
    const bool wrong = app.exit(error, help) != 0 || !print_whole(help.str());
    return fail(wrong ? Errc::kInvalidArgument : Errc::kCancelled, error.what());
  }
  return arguments;
}

}  // namespace tributary::cli
