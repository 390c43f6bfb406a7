// Declares the verbs of `tributary profile`. They talk to no cluster.
#pragma once
#include <string>

#include "common/session.h"

namespace tributary::cli {

// Creates or changes the profile. Its contents are the options of every command.
struct ProfileSetOptions {
  std::string name;
  bool save_password = false;
};
Status profile_set(Session& session, const ProfileSetOptions& options);

struct ProfileListOptions {};
Status profile_list(Session& session, const ProfileListOptions& options);

struct ProfileNameOptions {
  std::string name;
};
// Without a name, no profile is used any more.
Status profile_use(Session& session, const ProfileNameOptions& options);
Status profile_delete(Session& session, const ProfileNameOptions& options);

}  // namespace tributary::cli
