// Declares the verbs of `tributary user`, which manage the users of SCRAM.
#pragma once
#include <string>
#include <vector>

#include "tributary/ops/session.h"

namespace tributary::ops {

inline constexpr const char* kNewPasswordVariable = "TRIBUTARY_NEW_PASSWORD";
inline constexpr int32_t kFewestIterations = 4096, kMostIterations = 16384;

struct UserPasswordOptions {
  std::string name;
  std::vector<std::string> mechanisms;
  int32_t iterations = 0;  // 0: as before, or the fewest
  std::string password_file;
  std::string password;
  bool generate = false;
  bool dry_run = false;
};
// Without mechanisms, the user gets both.
Status user_create(Session& session, const UserPasswordOptions& options);
// Changes the password for all mechanisms that the user has, and adds those of the options.
Status user_passwd(Session& session, const UserPasswordOptions& options);

struct UserListOptions {};
Status user_list(Session& session, const UserListOptions& options);

struct UserDeleteOptions {
  std::vector<std::string> names;
  bool dry_run = false;
};
Status user_delete(Session& session, const UserDeleteOptions& options);

}  // namespace tributary::ops
