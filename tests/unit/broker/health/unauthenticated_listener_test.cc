#include "security/unauthenticated_listener.h"

#include <gmock/gmock.h>

namespace tributary::broker {
namespace {

using enum config::SecurityProtocol;
using testing::HasSubstr;

std::string warning_for(config::SecurityProtocol protocol, std::string_view host,
                        std::initializer_list<std::pair<const char*, const char*>> settings = {}) {
  config::Values values;
  for (const auto& [name, value] : settings) values.set(name, value, {});
  return authentication_warning(values, "CLIENTS", protocol, host).value_or("");
}

TEST(UnauthenticatedListener, BeyondLoopback_IsReported) {
  for (const char* host : {"", "0.0.0.0", "::", "10.0.0.1", "broker-1.example"})
    EXPECT_THAT(warning_for(kPlaintext, host), HasSubstr("listener CLIENTS has no authentication")) << host;
  for (const char* host : {"127.0.0.1", "::1", "localhost"})
    EXPECT_EQ(warning_for(kPlaintext, host), "") << host;
}

TEST(UnauthenticatedListener, TlsCounts_OnlyWithRequiredClientCertificates) {
  EXPECT_THAT(warning_for(kSsl, ""), HasSubstr("ssl.client.auth=required"));
  EXPECT_NE(warning_for(kSsl, "", {{"ssl.client.auth", "requested"}}), "");
  EXPECT_EQ(warning_for(kSsl, "", {{"ssl.client.auth", "required"}}), "");
  EXPECT_NE(warning_for(kSsl, "",
                        {{"ssl.client.auth", "required"}, {"listener.name.clients.ssl.client.auth", "none"}}),
            "");
}

TEST(UnauthenticatedListener, Sasl_IsNotReported) {
  EXPECT_EQ(warning_for(kSaslPlaintext, ""), "");
  EXPECT_EQ(warning_for(kSaslSsl, ""), "");
}

TEST(UnauthenticatedListener, Authorizer_IsNoAuthentication) {
  EXPECT_THAT(warning_for(kPlaintext, "", {{"authorizer.class.name", "StandardAuthorizer"}}),
              HasSubstr("User:ANONYMOUS"));
}

}  // namespace
}  // namespace tributary::broker
