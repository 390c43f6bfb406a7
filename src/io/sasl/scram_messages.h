// The messages of SCRAM (RFC 5802, section 7), as far as Kafka accepts them. A parser returns null if its
// message is malformed.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace tributary::sasl {

struct ClientFirst {
  std::string header;  // n,, or n,a=NAME,
  std::string bare;    // all that follows it
  std::string acting_as;
  std::string user;
  std::string nonce;
  bool by_token = false;
};
std::optional<ClientFirst> parse_client_first(std::string_view message);

struct ServerFirst {
  std::string nonce;
  std::string salt;
  int32_t iterations = 0;
};
std::optional<ServerFirst> parse_server_first(std::string_view message);

struct ClientFinal {
  std::string without_proof;
  std::string header;  // decoded
  std::string nonce;
  std::string proof;
};
std::optional<ClientFinal> parse_client_final(std::string_view message);

// Returns the server's signature.
std::optional<std::string> parse_server_final(std::string_view message);

// Names have =2C for a comma and =3D for an equals sign, also in OAUTHBEARER.
std::string escape_name(std::string_view name);
std::optional<std::string> unescape_name(std::string_view text);

}  // namespace tributary::sasl
