#include "program.h"

#include <fmt/format.h>

#include <sstream>

#include "common/commands.h"
#include "tributary/base/build_version.h"

namespace tributary::cli {
namespace {

constexpr const char* kExitCodes =
    "Exit codes:\n"
    "  0    success\n"
    "  1    a request failed, fully or in part; for 'cluster health': the cluster is not healthy\n"
    "  2    invalid command line\n"
    "  3    no broker could be reached, or a broker did not answer\n"
    "  130  interrupted by SIGINT (Ctrl-C)\n"
    "  141  standard output was closed before the result was written\n"
    "  143  interrupted by SIGTERM";

class HelpFormatter : public CLI::Formatter {
 public:
  // An argument that can also be given as an option is explained once.
  std::string make_option(const CLI::Option* option, bool is_positional) const override {
    if (is_positional || !option->get_positional()) return Formatter::make_option(option, is_positional);
    std::stringstream out;
    CLI::detail::format_help(out, make_option_name(option, false) + " " + option->get_type_name(),
                             fmt::format("Same as the argument '{}'", make_option_name(option, true)),
                             get_column_width());
    return out.str();
  }
  std::string make_description(const CLI::App* app) const override {
    const bool option_group = app->get_name().empty();
    if (!option_group) return Formatter::make_description(app);
    return fmt::format("{}; give {} one\n", app->get_description(),
                       app->get_require_option_max() == 1 ? "exactly" : "at least");
  }
  std::string make_footer(const CLI::App* app) const override {
    if (app->get_parent() == nullptr) return Formatter::make_footer(app);
    const std::string footer = Formatter::make_footer(app);
    return fmt::format(
        "{}{}For global options, such as --brokers, --user and --output, see: tributary --help\n", footer,
        footer.empty() ? "" : "\n");
  }
};

void add_login_options(CLI::App& program, LoginOptions& options) {
  const auto add = [&](const char* name, std::string& value, const char* type, const char* description) {
    return program.add_option(name, value, description)->type_name(type);
  };
  add("--profile", options.profile, "PROFILE",
      "Profile with brokers and credentials; default: $TRIBUTARY_PROFILE, or the one set by 'profile use'");
  add("--command-config", options.command_config, "FILE",
      "Kafka or librdkafka client properties file, instead of a profile");
  add("--user", options.user, "NAME",
      "Authenticate with SASL; the password comes from --password-file, $TRIBUTARY_PASSWORD or a prompt");
  add("--password-file", options.password_file, "FILE",
      "File with the password of --user on its first line; - is standard input");
  add("--sasl-mechanism", options.mechanism, "SCRAM-SHA-512|SCRAM-SHA-256|PLAIN|OAUTHBEARER|GSSAPI",
      "SASL mechanism; default with --user: SCRAM-SHA-512")
      ->check(CLI::IsMember({"SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN", "OAUTHBEARER", "GSSAPI"},
                            CLI::ignore_case)
                  .description(""));
  program.add_flag("--tls", options.tls, "Use TLS, and trust the system's CA certificates");
  add("--tls-ca", options.tls_ca, "FILE", "Use TLS, and trust the CA certificates in this file");
  add("--tls-cert", options.tls_cert, "FILE", "Use TLS, and present the client certificate in this PEM file");
  add("--tls-key", options.tls_key, "FILE", "Private key for --tls-cert, if that file does not contain it");
  add("--controller-config", options.controller_config, "FILE",
      "Client properties file for the controller listeners, if they need different credentials");
  add("--registry", options.registry, "URL",
      "Schema registry URL; default: from the profile, or the cluster's built-in registry");
}

}  // namespace

std::unique_ptr<CLI::App> make_program(Session& session) {
  auto program = std::make_unique<CLI::App>(
      "Manage Tributary, Apache Kafka and other brokers that speak the Kafka protocol", "tributary");
  program->formatter(std::make_shared<HelpFormatter>());  // commands inherit it
  program->set_version_flag("--version", fmt::format("tributary {}", build_version()));
  program->fallthrough();  // global options may also follow the command; commands inherit this
  program->require_subcommand(1);
  GlobalOptions& options = session.options;
  program
      ->add_option("-X,--brokers,--bootstrap-server", options.brokers,
                   "Bootstrap brokers; default: $TRIBUTARY_BROKERS, the profile's brokers, or 127.0.0.1:9092")
      ->type_name("HOST:PORT,...");
  program->add_option("--output", options.output, "Output format; default: table")
      ->type_name("table|json")
      ->check(CLI::IsMember({"table", "json"}).description(""));
  program
      ->add_option("--timeout", options.timeout,
                   "Timeout for each request, such as 500ms or 10s; default: 30s")
      ->type_name("DURATION");
  program->add_flag("-v,--verbose", options.verbose, "Log each request to standard error");
  program
      ->add_option(
          "--preview", options.preview_file,
          "With --dry-run, save the preview in this file; without it, apply only what that preview showed")
      ->type_name("FILE");
  add_login_options(*program, options.login);
  add_topic_commands(*program, session);
  add_group_commands(*program, session);
  add_txn_commands(*program, session);
  add_config_commands(*program, session);
  add_acl_commands(*program, session);
  add_produce_command(*program, session);
  add_consume_command(*program, session);
  add_schema_commands(*program, session);
  add_cluster_commands(*program, session);
  add_feature_commands(*program, session);
  add_broker_commands(*program, session);
  add_quorum_commands(*program, session);
  add_link_commands(*program, session);
  add_replay_command(*program, session);
  add_archive_commands(*program, session);
  add_restore_command(*program, session);
  add_table_commands(*program, session);
  add_erasure_commands(*program, session);
  add_quota_commands(*program, session);
  add_apply_command(*program, session);
  add_platform_commands(*program, session);
  add_tls_commands(*program, session);
  add_user_commands(*program, session);
  add_profile_commands(*program, session);
  add_completion_commands(*program, session);
  program->footer(kExitCodes);  // after the commands, which would inherit it
  return program;
}

}  // namespace tributary::cli
