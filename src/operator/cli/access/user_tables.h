// Prints the results of `tributary user` for people.
#pragma once
#include "common/session.h"
#include "tributary/ops/user_verbs.h"

namespace tributary::cli {

void print_changed_user(Output& out, const ChangedUser& user, const UserPasswordOptions&);
void print_user_list(Output& out, const std::vector<UserCredential>& credentials, const UserListOptions&);
void print_deleted_users(Output& out, const std::vector<DeletedUser>& users,
                         const UserDeleteOptions& options);

}  // namespace tributary::cli
