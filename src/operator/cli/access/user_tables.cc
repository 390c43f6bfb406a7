#include "access/user_tables.h"

#include "common/table_cells.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace tributary::cli {

void print_changed_user(Output& out, const ChangedUser& user, const UserPasswordOptions&) {
  std::vector<std::string> header = {"USER", "MECHANISMS"};
  std::vector<std::string> row = {user.name, fmt::format("{}", fmt::join(user.mechanisms, ","))};
  if (user.generated_password) {
    header.emplace_back("PASSWORD");
    row.push_back(*user.generated_password);
  }
  Table table(std::move(header));
  table.add(std::move(row));
  out.print(table);
}

void print_user_list(Output& out, const std::vector<UserCredential>& credentials, const UserListOptions&) {
  Table table({"USER", "MECHANISM", "ITERATIONS", "NOTE"});
  for (const auto& [name, mechanism, iterations, used_by_nodes] : credentials)
    table.add({name, mechanism, std::to_string(iterations),
               used_by_nodes == true ? "nodes authenticate as this user" : "-"});
  print_rows(out, table);
}

void print_deleted_users(Output& out, const std::vector<DeletedUser>& users,
                         const UserDeleteOptions& options) {
  const std::string done = options.dry_run ? "VALID" : "OK";
  Table table({"USER", "STATUS"});
  for (const DeletedUser& user : users) table.add({user.name, user.error ? "FAILED" : done});
  print_rows(out, table);
}

}  // namespace tributary::cli
