#include "access/tls_verbs.h"
#include "tributary/base/clock.h"
#include "tributary/base/time_text.h"
#include "tributary/transport/authority.h"

namespace tributary::cli {
namespace {

using transport::IssuedFile;

Result<std::vector<transport::Holder>> holders_of(const TlsInitOptions& options) {
  std::vector<transport::Holder> holders;
  for (const std::string& node : options.nodes) {
    size_t at = node.find('=');
    if (at == std::string::npos)
      return fail(Errc::kInvalidArgument,
                  fmt::format("--node {} has no host; write NAME=HOST[,HOST...]", node));
    transport::Holder& holder = holders.emplace_back(transport::Holder{node.substr(0, at), {}});
    while (at != std::string::npos) {
      const size_t begin = at + 1;
      at = node.find(',', begin);
      std::string host = node.substr(begin, at - begin);
      if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
      holder.hosts.push_back(std::move(host));
    }
  }
  for (const std::string& client : options.clients) holders.push_back({client, {}});
  return holders;
}

std::string action_text(IssuedFile::Action action) {
  if (action == IssuedFile::Action::kKept) return "kept";
  return action == IssuedFile::Action::kCreated ? "created" : "renewed";
}

std::string store_settings(const IssuedFile& own, const IssuedFile& authority) {
  return fmt::format(
      "ssl.keystore.type=PEM\nssl.keystore.location={}\nssl.truststore.type=PEM\nssl.truststore.location={}"
      "\n",
      own.path.string(), authority.path.string());
}

// `files` has the authority, then the nodes, then the clients.
void print_tls_settings(Output& out, const TlsInitOptions& options, const std::vector<IssuedFile>& files) {
  const size_t nodes = options.nodes.size();
  if (nodes != 0) {
    std::vector<std::string> principals;
    for (size_t i = 1; i <= nodes; ++i) principals.push_back("User:" + files[i].subject);
    out.print(fmt::format(
        "\n"
        "# On each node, with its own file.\n"
        "{}# Only if nodes authenticate with certificates instead of SASL. List all nodes in super.users.\n"
        "ssl.client.auth=required\n"
        "super.users={}\n",
        store_settings(files[1], files[0]), fmt::join(principals, ";")));
  }
  if (!options.clients.empty()) {
    out.print(fmt::format("\n# On each client, with its own file.\nsecurity.protocol=SSL\n{}",
                          store_settings(files[1 + nodes], files[0])));
  }
  out.print(
      "\n# Nodes and clients do not need ca.key. Keep it safe: it can sign a certificate for any name.\n");
}

}  // namespace

Status tls_init(Session& session, const TlsInitOptions& options) {
  TRIBUTARY_ASSIGN(const auto holders, holders_of(options));
  std::error_code error;
  const std::filesystem::path directory = std::filesystem::absolute(options.directory, error);
  if (error) return fail(Errc::kInvalidArgument, "--dir must name a directory");
  TRIBUTARY_ASSIGN(const auto files,
                   transport::issue_certificates(directory, holders, options.days, SystemClock().wall_ms()));
  Table table({"FILE", "ACTION", "SUBJECT", "EXPIRES"});
  Json json = Json::array();
  for (const IssuedFile& file : files) {
    const std::string action = action_text(file.action), expires = to_rfc3339(file.expires);
    table.add({file.path.string(), action, file.subject, expires});
    json.push_back(
        {{"file", file.path.string()}, {"action", action}, {"subject", file.subject}, {"expires", expires}});
  }
  session.out.show(table, json);
  if (!session.out.json()) print_tls_settings(session.out, options, files);
  return {};
}

}  // namespace tributary::cli
