// A server's responses, each behind a byte with its length, end the handshake or fail it.
#include "tributary/client/handshake.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  static const auto kLogin = [] {
    config::SecuritySettings settings;
    settings.set("sasl.jaas.config",
                 "org.apache.kafka.common.security.scram.ScramLoginModule required username=a password=b;");
    return sasl::make_client("SCRAM-SHA-256", settings).value();
  }();
  client::Handshake handshake("fuzz", kLogin, "localhost", false);
  handshake.begin();
  for (ByteView rest(data, size); !rest.empty();) {
    const size_t length = std::min<size_t>(rest[0], rest.size() - 1);
    std::vector<uint8_t> response{0x7f, 0xff, 0xff, 0xff};  // the correlation id
    response.insert(response.end(), rest.begin() + 1, rest.begin() + 1 + static_cast<ptrdiff_t>(length));
    const auto next = handshake.take(response);
    if (!next || !*next) break;
    rest = rest.subspan(1 + length);
  }
  return 0;
}
