#include "access/tls_verbs.h"
#include "common/commands.h"

namespace tributary::cli {

void add_tls_commands(CLI::App& program, Session& session) {
  CLI::App& tls = *program.add_subcommand("tls", "Create TLS certificates for a cluster");
  tls.require_subcommand(1);
  needs_no_cluster(tls, session);
  CLI::App& init = *tls.add_subcommand(
      "init", "Create a certificate authority (CA), and certificates for nodes and clients");
  auto& options = bind(init, session, tls_init);
  init.add_option("--dir", options.directory, "Directory for ca.crt, ca.key and each NAME.pem")
      ->type_name("DIR")
      ->required();
  add_list(init, "--node", options.nodes, "NAME=HOST,...",
           "A node, with the host names and addresses that it advertises; may be repeated");
  add_list(init, "--client", options.clients, "NAME",
           "A client, whose principal is User:CN=NAME; may be repeated");
  init.add_option("--days", options.days, "How long the certificates are valid; default: 365")
      ->type_name("N")
      ->check(CLI::Range(1, 36500).description(""));
  init.footer("Run this command again to add or renew certificates. It never replaces the CA.");
}

}  // namespace tributary::cli
