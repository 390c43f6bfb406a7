#include "stores.h"

#include <sys/stat.h>

#include "fixture.h"
#include "store_formats.h"

namespace tributary::transport {
namespace {

std::string sample_path(const std::string& name) { return TRIBUTARY_TEST_DATA "/golden/stores/" + name; }

std::string sample(const std::string& name) {
  std::ifstream in(sample_path(name), std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

std::string replaced(const std::string& text, char from, std::string_view to) {
  std::string changed;
  for (const char c : text) changed += c == from ? to : std::string_view(&c, 1);
  return changed;
}

class StoresTest : public TlsFixture {
 protected:
  static Result<PemStores> key_file(const std::string& path, const Pairs& more = {}) {
    return read_as_pem(settings_of({{"ssl.keystore.location", path}}, more));
  }
  const Pairs store_password_ = {{"ssl.keystore.password", "store-secret"}};
  const Pairs key_password_ = {{"ssl.key.password", "key-secret"}};
  const Pairs both_passwords_ = {*store_password_.begin(), *key_password_.begin()};
  const std::string chain_ = sample("node.pem") + sample("ca.pem");
};

TEST_F(StoresTest, AllFormatsGiveTheSameKeyAndChain) {
  const PemStores expected = key_file(write("plain", sample("pkcs1.pem") + chain_)).value();
  EXPECT_EQ(expected.chain, chain_);
  const std::pair<std::string, Pairs> stores[] = {
      {sample_path("openssl.p12"), store_password_},
      {sample_path("legacy.p12"), store_password_},
      {sample_path("no-password.p12"), {}},
      {sample_path("keytool.p12"), both_passwords_},
      {sample_path("keytool.jks"), both_passwords_},
      {write("a", chain_ + sample("pkcs1-encrypted.pem")), key_password_},
      {write("b", sample("ca.pem") + sample("pkcs8-encrypted.pem") + "Bag Attributes\n" + sample("node.pem")),
       key_password_},
      {write("c", sample("pkcs8-old.pem") + ca_.crt() + chain_), {{"ssl.keystore.password", "key-secret"}}},
      {write("d", "\xEF\xBB\xBF" + replaced(expected.key + chain_, '\n', "\r\n")), {}}};
  for (const auto& [path, passwords] : stores) {
    const auto found = key_file(path, passwords);
    ASSERT_TRUE(found) << error_of(found);
    EXPECT_EQ(found->key + found->chain, expected.key + chain_) << path;
  }
}

TEST_F(StoresTest, ReadsPemAsItStandsInAPropertiesFile) {
  for (const char* line_end : {" ", ""}) {
    const auto found = read_as_pem(
        settings_of({{"ssl.keystore.key", replaced(sample("pkcs8-encrypted.pem"), '\n', line_end)},
                     {"ssl.keystore.certificate.chain", replaced(chain_, '\n', line_end)},
                     {"ssl.truststore.certificates", replaced(chain_, '\n', line_end)}},
                    key_password_));
    ASSERT_TRUE(found) << error_of(found);
    EXPECT_EQ(found->chain + found->trusted, chain_ + chain_);
  }
}

TEST_F(StoresTest, ReadsTheOldFormOfEcKeys) {
  const Bio out(BIO_new_file((directory_ / "key").c_str(), "w"));
  PEM_write_bio_PrivateKey_traditional(out.get(), node_.key.get(), nullptr, nullptr, 0, nullptr, nullptr);
  BIO_ctrl(out.get(), BIO_CTRL_FLUSH, 0, nullptr);
  ASSERT_THAT(read("key"), HasSubstr("BEGIN EC PRIVATE KEY"));
  const std::string parameters =
      "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n";
  EXPECT_EQ(key_file(write("ec", parameters + read("key") + node_.crt())).value().chain, node_.crt());
}

TEST_F(StoresTest, ReadsTrustStoresOfKeytool) {
  const auto trusted = [](const std::string& name, const std::string& password) {
    const auto found = read_as_pem(
        settings_of({{"ssl.truststore.location", sample_path(name)}, {"ssl.truststore.password", password}}));
    return found ? found->trusted : found.error().message;
  };
  EXPECT_EQ(trusted("trust.jks", "store-secret"), sample("ca.pem"));
  EXPECT_EQ(trusted("trust.p12", "store-secret"), sample("ca.pem"));
  EXPECT_EQ(trusted("trust.jks", ""), sample("ca.pem"));
  EXPECT_EQ(trusted("keytool.jks", "store-secret"), chain_);
  EXPECT_THAT(trusted("trust.p12", ""), HasSubstr("set ssl.truststore.password"));
  EXPECT_THAT(trusted("trust.jks", "wrong"), HasSubstr("a different password"));
}

TEST_F(StoresTest, ReadsBundlesAndCertificatesWithTrustSettings) {
  const auto trusted = [&](const std::string& bytes) {
    const auto found = read_as_pem(settings_of({{"ssl.truststore.location", write("trust", bytes)}}));
    return found ? found->trusted : found.error().message;
  };
  const auto block = [&](const char* label, const std::string& der) {
    const Bio out(BIO_new_file((directory_ / "block").c_str(), "w"));
    PEM_write_bio(out.get(), label, "", as_bytes(der).data(), std::ssize(der));
    BIO_ctrl(out.get(), BIO_CTRL_FLUSH, 0, nullptr);
    return read("block");
  };
  const Party other = make_authority("Other");
  const Owned<PKCS7, PKCS7_free> bundle(PKCS7_new());
  PKCS7_set_type(bundle.get(), NID_pkcs7_signed);
  PKCS7_content_new(bundle.get(), NID_pkcs7_data);
  for (const Party* one : {&ca_, &other}) PKCS7_add_certificate(bundle.get(), one->certificate.get());
  const std::string der = to_der(i2d_PKCS7, bundle.get());
  for (const std::string& bytes : {der, block("PKCS7", der), block("CERTIFICATE", der)})
    EXPECT_EQ(trusted(bytes), ca_.crt() + other.crt());
  for (size_t size = 1; size < der.size(); ++size)
    ASSERT_THAT(trusted(block("PKCS7", der.substr(0, size))), HasSubstr("has a corrupt PKCS7 block"));

  const auto with_settings = [&](auto add) {
    const Certificate copy(X509_dup(ca_.certificate.get()));
    add(copy.get(), OBJ_nid2obj(NID_server_auth));
    return block("TRUSTED CERTIFICATE", to_der(i2d_X509_AUX, copy.get()));
  };
  const std::string trusting = with_settings(X509_add1_trust_object),
                    rejecting = with_settings(X509_add1_reject_object);
  EXPECT_EQ(trusted(trusting), ca_.crt());
  EXPECT_EQ(trusted(rejecting + other.crt()), other.crt());
  EXPECT_THAT(trusted(rejecting), HasSubstr("trusts no certificate for servers"));
  EXPECT_TRUE(Link(*server(), *client({{"ssl.truststore.certificates", trusting}})).works());
  EXPECT_FALSE(Link(*server(), *client({{"ssl.truststore.certificates", rejecting}})).works());
}

TEST_F(StoresTest, OfSeveralCertificatesTheValidOneCounts) {
  const Party issuer = make_authority("Issuer", &ca_), leaf = make_party("node", &issuer);
  const auto again = [](const Party& party, const Party& signer, int from_day, int until_day) {
    const bool is_authority = X509_check_ca(party.certificate.get()) != 0;
    const CertificateOrder order{is_authority ? "Issuer" : "node", is_authority,
                                 is_authority ? "" : "serverAuth", {},
                                 real_time() + from_day * kDay,    real_time() + until_day * kDay};
    return to_pem(
        issue_certificate(order, party.key.get(), signer.certificate.get(), signer.key.get()).value().get());
  };
  const std::string good = leaf.pem() + issuer.crt();
  for (const std::string& other :
       {again(leaf, issuer, -9, -1), again(leaf, issuer, 1, 200), again(leaf, issuer, -9, 5),
        again(issuer, ca_, -9, -1), make_party("old", &issuer, {.from_day = -9, .until_day = -1}).pem()}) {
    EXPECT_EQ(key_file(write("before", other + good)).value().chain, leaf.crt() + issuer.crt());
    EXPECT_EQ(key_file(write("after", good + other)).value().chain, leaf.crt() + issuer.crt());
  }
}

TEST_F(StoresTest, NamesWhatIsWrongButNoSecret) {
  const Pairs wrong = {{"ssl.keystore.password", "wrong-secret"}};
  ::mkfifo((directory_ / "pipe").c_str(), 0600);
  const std::tuple<std::string, Pairs, std::string> cases[] = {
      {directory_ / "none", {}, "(ssl.keystore.location) cannot be read: No such file"},
      {directory_ / "pipe", {}, "is not a regular file"},
      {write("empty", ""), {}, "is empty"},
      {write("text", "root-secret"), {}, "is neither PEM nor PKCS12 nor JKS"},
      {write("half", node_.pem().substr(0, node_.pem().size() - 40)), {}, "is truncated"},
      {write("crt", node_.crt()), {}, "has no private key"},
      {sample_path("pkcs1.pem"), {}, "has no certificate"},
      {write("other", sample("pkcs1.pem") + node_.crt()), {}, "other does not match its certificate"},
      {write("locked", sample("pkcs8-encrypted.pem") + chain_), {}, "set ssl.key.password"},
      {write("old", sample("pkcs1-encrypted.pem") + chain_), wrong, "a different password for its key"},
      {sample_path("openssl.p12"), wrong, "a different password for the store"},
      {sample_path("keytool.jks"), wrong, "a different password for the store"},
      {sample_path("keytool.jks"), store_password_, "ssl.key.password is not set"},
      {node_.pem(), {}, "must be the path of a file"},
      {write("fine", node_.pem()), key_store(node_), "are both set"}};
  for (const auto& [path, more, text] : cases) {
    const std::string message = error_of(key_file(path, more));
    EXPECT_THAT(message, HasSubstr(text));
    EXPECT_THAT(message, ::testing::Not(::testing::AnyOf(HasSubstr("-secret"), HasSubstr("PRIVATE"))));
  }
}

TEST_F(StoresTest, WritesTheSubjectAsJavaDoes) {
  EXPECT_EQ(subject_of(read_certificate(sample_path("node.pem")).value().get()), sample("subject.txt"));
}

TEST_F(StoresTest, RefusesEveryCutAndEveryChangeOfAJksStore) {
  const std::string good = sample("keytool.jks");
  const StoreAccess access{{"store-secret", "a"}, Password{"key-secret", "b"}};
  ASSERT_TRUE(decode_store(good, access));
  std::mt19937 random(1);
  for (size_t at = 0; at < good.size(); ++at) {
    ASSERT_FALSE(decode_store(good.substr(0, at), access)) << at;
    std::string changed = good;
    changed[at] = static_cast<char>(changed[at] ^ (1 + random() % 255));
    ASSERT_FALSE(decode_store(changed, access)) << at;
  }
}

TEST_F(StoresTest, NoticesEveryCutInsideAPemBlock) {
  const std::string first = node_.crt(), whole = first + ca_.crt();
  for (size_t size = first.size() + 1; size < whole.size() - 1; ++size)
    ASSERT_FALSE(decode_store(whole.substr(0, size), {})) << size;
}

}  // namespace
}  // namespace tributary::transport
