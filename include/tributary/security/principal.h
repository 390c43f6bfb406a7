// Who has sent a request.
#pragma once
#include <string>
#include <string_view>

#include "tributary/base/bytes.h"

namespace tributary::security {

inline constexpr std::string_view kAnonymous = "User:ANONYMOUS";
// No login and no certificate gives a longer user name.
inline constexpr size_t kLongestUserName = 4096;

struct Principal {
  std::string text{kAnonymous};  // as in rules: User:alice
  bool by_token = false;         // the login was made with a delegation token of this user

  static Principal of_user(std::string_view name, bool by_token = false);
  std::string_view name() const;  // without the type
  bool is_anonymous() const { return text == kAnonymous; }
  bool operator==(const Principal&) const = default;
};

// The caller of a connection is fixed from the end of its login, so every thread may read it.
struct Caller {
  Principal principal;
  std::string host;  // see host_text()
};

// Returns an address of 4 or 16 bytes as Java writes it, and so as it stands in rules: 127.0.0.1 or
// 0:0:0:0:0:0:0:1. Returns an empty text for other sizes.
std::string host_text(ByteView address);

}  // namespace tributary::security
