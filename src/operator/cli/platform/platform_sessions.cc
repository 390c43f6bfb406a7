#include "platform/platform_sessions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tributary/base/text.h"

namespace tributary::cli {

Result<std::vector<Login>> platform_logins(const Session& session, const platform::Description& description,
                                           const std::string& secrets) {
  if (!session.options.brokers.empty())
    return fail(Errc::kInvalidArgument,
                "this command does not accept --brokers; set \"bootstrap\" in the platform file");
  const bool is_closed = description.clusters.front().is_closed();
  if (secrets.empty() || !is_closed) {
    TRIBUTARY_ASSIGN(const Login login,
                     find_login(session.options.login, Profiles::of_user(), ask_for_password));
    if (is_closed && !to_upper(login.settings.get("security.protocol")).ends_with("SSL"))
      return fail(Errc::kInvalidArgument,
                  "the clusters require authentication; give --secrets, or --user and --tls-ca");
    return std::vector(description.clusters.size(), login);
  }
  std::vector<Login> logins;
  for (const platform::Cluster& cluster : description.clusters) {
    LoginOptions admin;
    admin.command_config = "/dev/null";  // no profile applies
    admin.user = "admin";
    admin.password_file = secrets + "/" + cluster.secret(platform::password_variable("admin")).path;
    admin.tls_ca = secrets + "/" + cluster.secret(platform::kTruststoreVariable).path;
    TRIBUTARY_ASSIGN(logins.emplace_back(), find_login(admin, Profiles::of_user(), ask_for_password));
  }
  return logins;
}

void aim_at(Session& session, const GlobalOptions& options, const platform::Cluster& cluster,
            const Login& login) {
  session.options = options;
  session.options.brokers = fmt::format("{}", fmt::join(cluster.bootstrap, ","));
  session.login = login;
}

}  // namespace tributary::cli
