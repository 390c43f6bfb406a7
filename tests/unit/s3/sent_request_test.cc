// What arrives at a store is what was signed.
#include <gtest/gtest.h>

#include "fake_store.h"
#include "tributary/base/hex.h"
#include "tributary/base/random.h"
#include "tributary/crypto/hash.h"

namespace tributary::s3 {
namespace {

std::string random_key(Random& random) {
  constexpr std::string_view kLikely = "/.=+ %&?#~-_aZ09";
  std::string key(1 + random.below(40), '\0');
  for (char& c : key)
    c = random.one_in(3) ? static_cast<char>(random.below(256)) : kLikely[random.below(kLikely.size())];
  return key;
}

// Reads a path or value as a simple server does.
std::string decoded(const std::string& text) {
  std::string plain;
  for (size_t at = 0; at < text.size(); ++at) {
    const bool is_code = text[at] == '%';
    plain += is_code ? static_cast<char>(std::stoi(text.substr(at + 1, 2), nullptr, 16)) : text[at];
    at += is_code ? 2 : 0;
  }
  return plain;
}

// Cuts off and returns the text before `end`.
std::string take_until(std::string& text, std::string_view end) {
  const size_t at = std::min(text.find(end), text.size());
  const std::string taken = text.substr(0, at);
  text.erase(0, at + end.size());
  return taken;
}

// The signature for the secret SK, computed from the bytes that arrived.
std::string signature_for(const Recorded& request) {
  std::string line = request.line();
  const std::string method = take_until(line, " ");
  std::string target = take_until(line, " ");
  const std::string path = take_until(target, "?");
  std::string canonical = method + "\n" + path + "\n" + target + "\n";
  std::string rest = request.header("authorization");
  take_until(rest, "Credential=AK/");
  const std::string scope = take_until(rest, ", SignedHeaders=");
  std::string names = take_until(rest, ", ");
  const std::string all_names = names;
  while (!names.empty()) {
    const std::string name = take_until(names, ";");
    canonical += name + ":" + request.header(name) + "\n";
  }
  canonical += "\n" + all_names + "\n" + crypto::sha256_hex(request.body);
  std::string key = "AWS4SK";
  for (std::string parts = scope; !parts.empty();)
    key = crypto::hmac(crypto::Hash::kSha256, key, take_until(parts, "/"));
  return to_hex(crypto::hmac(crypto::Hash::kSha256, key,
                             "AWS4-HMAC-SHA256\n" + request.header("x-amz-date") + "\n" + scope + "\n" +
                                 crypto::sha256_hex(canonical)));
}

TEST(SentRequest, AnyKey_ArrivesAsItWasSigned) {
  FakeStore store({http("200 OK")});
  Client client(store.options());
  Random random(1);
  std::vector<std::string> keys(300);
  for (std::string& key : keys) {
    key = random_key(random);
    const Status done = client.put(key, as_bytes(key));
    ASSERT_TRUE(done) << done.error().message;
  }
  const auto requests = store.requests();
  for (size_t i = 0; i < keys.size(); ++i) {
    const std::string line = requests[i].line();
    ASSERT_EQ(decoded(line), "PUT /archive/" + keys[i] + " HTTP/1.1");
    ASSERT_TRUE(requests[i].header("authorization").ends_with("=" + signature_for(requests[i]))) << line;
  }
}

TEST(SentRequest, AnyPrefix_ArrivesAsItWasSigned) {
  FakeStore store({http("200 OK", "<ListBucketResult/>")});
  Client client(store.options());
  Random random(2);
  for (int i = 0; i < 100; ++i) {
    const std::string prefix = random_key(random);
    const auto listing = client.list({prefix, "", "/", 1000});
    ASSERT_TRUE(listing) << listing.error().message;
    const Recorded request = store.requests().back();
    ASSERT_EQ(decoded(request.line()),
              "GET /archive/?delimiter=/&encoding-type=url&list-type=2&max-keys=1000&prefix=" + prefix +
                  " HTTP/1.1");
    ASSERT_TRUE(request.header("authorization").ends_with("=" + signature_for(request))) << request.line();
  }
}

}  // namespace
}  // namespace tributary::s3
