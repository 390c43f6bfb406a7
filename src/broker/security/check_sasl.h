// What can be found wrong with the SASL settings before a start.
#pragma once
#include "tributary/config/load.h"
#include "tributary/sasl/client.h"

namespace tributary::broker {

// How this node logs in at a listener of other nodes: as in Kafka, with the modules of its own such listener.
struct OwnLogin {
  std::string mechanism;
  sasl::LoginContext context;
  std::shared_ptr<const sasl::Client> client;
};
std::string_view own_mechanism_key(bool of_controllers);
Result<OwnLogin> own_login(const config::Values& values, const std::string& listener, bool of_controllers);

void check_sasl(config::LoadResult& loaded);

}  // namespace tributary::broker
