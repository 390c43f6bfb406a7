// A channel whose server is played by the test, at the other end of a socket pair.
#include "tributary/client/channel.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>

#include <random>

#include "tributary/wire/messages/api_versions.h"
#include "tributary/wire/messages/sasl_authenticate.h"
#include "tributary/wire/messages/sasl_handshake.h"
#include "tributary/wire/request_frame.h"

namespace tributary::client {
namespace {

using testing::HasSubstr;
using transport::Wait;
using wire::ApiKey;
using wire::ErrorCode;

class ChannelTest : public testing::Test {
 protected:
  void open(bool with_login, bool asks_versions = true) {
    int ends[2];
    ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
    server_ = Descriptor(ends[1]);
    ChannelOptions options{.client_id = "test", .security = {}, .asks_versions = asks_versions};
    config::SecuritySettings settings;
    settings.set("sasl.jaas.config",
                 "org.apache.kafka.common.security.plain.PlainLoginModule required username=a password=b;");
    if (with_login) options.security.sasl = sasl::make_client("PLAIN", settings).value();
    channel_.emplace(Descriptor(ends[0]), "localhost", options);
  }

  // Lets the channel send, and returns the header of its request.
  wire::RequestHeader take_request() {
    EXPECT_EQ(channel_->advance(now_ms_), Wait::kReadable);
    std::array<uint8_t, 1000> bytes{};
    EXPECT_GT(::recv(server_.get(), bytes.data(), bytes.size(), MSG_DONTWAIT), 11);
    wire::RequestHeader header;
    header.api_key = load_be<int16_t>(&bytes[4]);
    header.api_version = load_be<int16_t>(&bytes[6]);
    header.correlation_id = load_be<int32_t>(&bytes[8]);
    return header;
  }

  template <typename Response>
  void serve(const Response& response, std::optional<int16_t> version = {}) {
    const wire::RequestHeader asked = take_request();
    ASSERT_EQ(asked.api_key, static_cast<int16_t>(Response::kKey));
    wire::Writer out;
    out.write_int32(0);
    wire::ResponseHeader header;
    header.correlation_id = asked.correlation_id;
    header.encode(out, wire::response_header_version(asked.api_key, asked.api_version));
    response.encode(out, version.value_or(asked.api_version));
    out.patch_int32(0, static_cast<int32_t>(out.size() - 4));
    write(out.to_vector());
  }

  void write(ByteView bytes) {
    ASSERT_EQ(::send(server_.get(), bytes.data(), bytes.size(), 0), std::ssize(bytes));
  }
  void ask() {
    channel_->send(wire::frame_request(ApiKey::kMetadata, 0, 1, "test", [](wire::Writer&) {}));
  }

  static wire::ApiVersionsResponse versions() {
    wire::ApiVersionsResponse response;
    response.api_keys = {{static_cast<int16_t>(ApiKey::kSaslAuthenticate), 0, 1, {}}};
    return response;
  }

  void serve_login(int64_t lifetime_ms) {
    serve(wire::SaslHandshakeResponse{});
    wire::SaslAuthenticateResponse accepted;
    accepted.session_lifetime_ms = lifetime_ms;
    serve(accepted);
  }

  void serve_request() {
    EXPECT_EQ(take_request().api_key, static_cast<int16_t>(ApiKey::kMetadata));
    write(std::array<uint8_t, 5>{0, 0, 0, 1, 42});
    ASSERT_EQ(channel_->advance(now_ms_), Wait::kNothing);
    EXPECT_THAT(std::vector(channel_->answer().begin(), channel_->answer().end()), testing::ElementsAre(42));
  }

  Error failure() {
    auto wait = channel_->advance(now_ms_);
    while (wait == Wait::kReadable && ++reads_ < 10) wait = channel_->advance(now_ms_);
    return wait ? Error{Errc::kCancelled, "no failure"} : wait.error();
  }

  Descriptor server_;
  std::optional<Channel> channel_;
  int64_t now_ms_ = 1000;
  int reads_ = 0;
};

TEST_F(ChannelTest, WithoutVersionsAndLogin_SendsTheRequestFirst) {
  open(false, false);
  ask();
  serve_request();
}

TEST_F(ChannelTest, OldServer_IsAskedInVersion0) {
  open(false);
  wire::ApiVersionsResponse refusal;
  refusal.error_code = ErrorCode::kUnsupportedVersion;
  serve(refusal, 0);
  serve(versions(), 0);
  EXPECT_EQ(channel_->advance(now_ms_), Wait::kNothing);
  EXPECT_EQ(channel_->greeting().apis.size(), 1u);
}

TEST_F(ChannelTest, Session_IsRenewedBeforeItEnds) {
  open(true, false);
  ask();
  serve(versions());
  serve_login(10'000);
  serve_request();
  now_ms_ += 8000;
  ask();
  serve_request();
  now_ms_ += 1000;
  ask();
  serve_login(0);
  serve_request();
  now_ms_ += 1'000'000;
  ask();
  serve_request();
}

TEST_F(ChannelTest, RefusedLogin_SendsNoRequestAndEscapesTheReason) {
  open(true);
  ask();
  serve(versions());
  serve(wire::SaslHandshakeResponse{});
  wire::SaslAuthenticateResponse refusal;
  refusal.error_code = ErrorCode::kSaslAuthenticationFailed;
  refusal.error_message = "no\nway";
  serve(refusal);
  const Error error = failure();
  EXPECT_EQ(error.code, Errc::kDenied);
  EXPECT_EQ(error.message, R"(it refused the PLAIN login: "no\nway")");
  uint8_t byte = 0;
  EXPECT_EQ(::recv(server_.get(), &byte, 1, MSG_DONTWAIT), -1);
}

TEST_F(ChannelTest, OtherMechanisms_AreNamed) {
  open(true);
  serve(versions());
  serve(wire::SaslHandshakeResponse{ErrorCode::kUnsupportedSaslMechanism, {"GSSAPI"}});
  EXPECT_THAT(failure().message, HasSubstr("does not offer PLAIN; it offers \"GSSAPI\""));
}

TEST_F(ChannelTest, TlsAlert_IsRecognized) {
  open(false);
  take_request();
  write(std::array<uint8_t, 7>{0x15, 3, 3, 0, 2, 2, 80});
  EXPECT_THAT(failure().message, HasSubstr("needs TLS"));
}

TEST_F(ChannelTest, ResponseInAnyPieces_ArrivesWhole) {
  open(false, false);
  std::mt19937 random(1);
  for (int round = 0; round < 50; ++round) {
    std::vector<uint8_t> frame(4 + random() % 150'000);
    std::ranges::generate(frame, [&] { return static_cast<uint8_t>(random()); });
    store_be(frame.data(), static_cast<int32_t>(frame.size() - 4));
    ask();
    take_request();
    for (ByteView rest = frame; !rest.empty();) {
      const size_t size = std::min<size_t>(
          rest.size(), 1 + random() % (round % 2 == 0 && rest.size() + 8 > frame.size() ? 3 : 30'000));
      write(rest.first(size));
      rest = rest.subspan(size);
      auto wait = channel_->advance(now_ms_);
      if (wait == Wait::kReadable) wait = channel_->advance(now_ms_);  // the buffer may have been too small
      ASSERT_EQ(wait, rest.empty() ? Wait::kNothing : Wait::kReadable);
    }
    ASSERT_TRUE(std::ranges::equal(channel_->answer(), ByteView(frame).subspan(4)));
  }
}

TEST_F(ChannelTest, ClosedWhileIdle_IsNoticed) {
  open(false, false);
  EXPECT_EQ(channel_->advance(now_ms_), Wait::kNothing);
  EXPECT_TRUE(channel_->check_idle());
  server_.close();
  EXPECT_FALSE(channel_->check_idle());
}

}  // namespace
}  // namespace tributary::client
