// Decides who may do what on the admin port: logins and roles, and the guards against web pages. It does no
// IO. Any thread.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/admin/http_server.h"
#include "tributary/config/values.h"

namespace tributary::admin {

// The Iceberg REST catalog is below this path. Its clients have their own forms of credentials and errors.
inline constexpr std::string_view kCatalogPath = "/iceberg/";
HttpResponse catalog_error(unsigned status, std::string_view type, std::string_view message);

// Each role includes those before it.
enum class Role : uint8_t { kNone, kView, kOperate };

struct Refusal {
  enum class Kind : uint8_t { kNoLogin, kWrongLogin, kRole, kHost, kOrigin, kRemote };
  Kind kind;
  std::string why;  // for the caller and for the log; it has no secret

  HttpResponse to_response() const;
};

// Whom an identity provider has vouched for.
struct SignedOn {
  std::string user;
  Role role = Role::kNone;
};

struct Verdict {
  Caller caller;
  std::optional<Refusal> refusal;
};

class Access {
 public:
  // Reads the admin.* settings. `own_names` are the host names of this node.
  static Result<Access> from(const config::Values& values, std::vector<std::string> own_names);

  // `session` is that of the request's cookie.
  Verdict judge(const HttpRequest& request, const std::optional<SignedOn>& session = {}) const;
  // For the port of the schema registry. It serves programs on any machine, and no web pages.
  Verdict judge_program(const HttpRequest& request) const;
  // Also tells the console how it can log in.
  HttpResponse response_to(const HttpRequest& request, const Refusal& refusal) const;

  Role anonymous_role() const { return anonymous_; }
  Role anonymous_programs_role() const { return anonymous_programs_; }
  bool has_users() const { return !users_.empty(); }
  bool has_programs() const { return !programs_.empty(); }
  std::vector<std::string> logins() const;  // see Caller

 private:
  struct User {
    std::string name;
    std::string digest;  // of name:password
    Role role;
  };

  static Status add_users(const config::Values& values, std::string_view setting, Role role,
                          std::vector<User>& users);
  static const User* find_user(const std::vector<User>& users, std::string_view authorization);
  bool is_own_host(std::string_view header) const;
  bool is_from_another_page(const HttpRequest& request) const;
  Verdict judge_anonymous(const HttpRequest& request, Role needed) const;
  Verdict judge_password(std::string_view authorization, Role needed) const;
  Verdict judge_user(const std::string& name, Role role, Role needed) const;
  Caller caller_with(std::string user, Role role) const;

  std::vector<User> users_, programs_;
  Role anonymous_ = Role::kNone, anonymous_programs_ = Role::kNone;
  bool trusts_remote_ = false;
  bool signs_on_ = false;
  std::optional<Role> reads_records_;  // the lowest role that does; null: none
  bool exports_ = true;
  std::vector<std::string> hosts_;  // in lower case
};

// Returns whether some Kafka listener authenticates its clients, or there is an authorizer. Callers without
// credentials then have no role by default.
bool protects_kafka_ports(const config::Values& values);

// Returns false for requests that change nothing: each GET, searches, and logging out.
bool is_change(const HttpRequest& request);
// Returns true for the routes that are older than the console. They show no records, so other machines may
// use them without a login if the anonymous role allows it.
bool predates_console(const HttpRequest& request);

// Returns name:password of an Authorization header with the scheme Basic, or null for all others.
std::optional<std::string> basic_credentials(std::string_view header);
// Returns the value of the first cookie with this name, or an empty text.
std::string_view cookie_of(const HttpRequest& request, std::string_view name);
// Returns the host of a Host header in lower case, without port, brackets and a last dot. Returns null if the
// header is malformed.
std::optional<std::string> host_of(std::string_view header);

}  // namespace tributary::admin
