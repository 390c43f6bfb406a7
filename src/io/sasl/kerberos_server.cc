#include "gss.h"
#include "kerberos_rules.h"
#include "mechanism.h"

namespace tributary::sasl {
namespace {

Result<GssCredential> service_credential(const std::string& principal, const std::string& keytab) {
  GssName name;
  if (principal != "*") {
    TRIBUTARY_ASSIGN(name, import_principal(principal));
  }
  gss_key_value_element_desc file{"keytab", keytab.c_str()};
  const gss_key_value_set_desc store{keytab.empty() ? 0U : 1U, &file};
  gss_OID_set_desc only_kerberos{1, gss_mech_krb5};
  GssCredential credential;
  OM_uint32 minor = 0;
  const OM_uint32 major =
      gss_acquire_cred_from(&minor, name.handle, GSS_C_INDEFINITE, &only_kerberos, GSS_C_ACCEPT,
                            keytab.empty() ? nullptr : &store, &credential.handle, nullptr, nullptr);
  if (major == GSS_S_COMPLETE) return credential;
  return gss_failure(fmt::format("cannot read the key of {} from {}", principal,
                                 keytab.empty() ? "the default keytab" : keytab),
                     major, minor);
}

// The library reads the keytab for each login, so new keys count at once. It never asks the KDC.
class KerberosServer final : public Mechanism {
 public:
  KerberosServer(GssCredential credential, KerberosRules rules, const JaasModule& module)
      : credential_(std::move(credential)),
        rules_(std::move(rules)),
        service_(module.option("principal")),
        keytab_(module.option("keyTab")) {}

  std::unique_ptr<ServerExchange> begin() const override { return std::make_unique<Exchange>(*this); }

  std::optional<Trouble> trouble() const override {
    const auto credential = service_credential(service_, keytab_);
    if (credential) return std::nullopt;
    return Trouble{Trouble::Kind::kAdmitsNobody, credential.error().message + "; repair the keytab"};
  }

 private:
  class Exchange final : public ServerExchange {
   public:
    explicit Exchange(const KerberosServer& server) : server_(server) {}

    Outcome step(std::string_view token, TimestampMs) override {
      auto turn = principal_.empty() ? accept(token) : has_offered_ ? finish(token) : offer_layers();
      if (!turn) return refuse(std::move(turn.error().message));
      return std::move(*turn);
    }

   private:
    Result<Turn> accept(std::string_view token) {
      GssName client;
      GssBuffer out, name;
      OM_uint32 minor = 0, flags = 0;
      gss_buffer_desc in = gss_view(token);
      OM_uint32 major = gss_accept_sec_context(&minor, &context_.handle, server_.credential_.handle, &in,
                                               GSS_C_NO_CHANNEL_BINDINGS, &client.handle, nullptr,
                                               &out.handle, &flags, nullptr, nullptr);
      if (major == GSS_S_CONTINUE_NEEDED) return Turn{text_of(out)};
      if (major == GSS_S_COMPLETE) major = gss_display_name(&minor, client.handle, &name.handle, nullptr);
      if (major != GSS_S_COMPLETE) return gss_failure("the ticket is rejected", major, minor);
      principal_ = text_of(name);
      if ((flags & GSS_C_ANON_FLAG) != 0 || principal_.starts_with("WELLKNOWN/"))
        return fail(Errc::kDenied, "the ticket is anonymous");
      return out.handle.length == 0 ? offer_layers() : Turn{text_of(out)};
    }

    Result<Turn> offer_layers() {
      has_offered_ = true;
      TRIBUTARY_ASSIGN(std::string offer, gss_wrapped(context_, kNoSecurityLayer));
      return Turn{std::move(offer)};
    }

    // Like Kafka, this ignores the authorization id: the principal is always that of the ticket.
    Result<Turn> finish(std::string_view token) const {
      TRIBUTARY_TRY(check_security_layer(context_, token));
      TRIBUTARY_ASSIGN(std::string user, server_.rules_.user_of(principal_));
      return Turn{std::nullopt, Login{std::move(user)}};
    }

    const KerberosServer& server_;
    GssContext context_;
    std::string principal_;  // empty until the ticket is accepted
    bool has_offered_ = false;
  };

  const GssCredential credential_;
  const KerberosRules rules_;
  const std::string service_, keytab_;
};

Result<std::string> default_realm() {
  TRIBUTARY_ASSIGN(const KerberosLibrary library, open_kerberos());
  char* realm = nullptr;
  if (krb5_get_default_realm(library.get(), &realm) != 0) return "";
  std::string name = realm;
  krb5_free_default_realm(library.get(), realm);
  return name;
}

}  // namespace

Result<MechanismPtr> make_kerberos_server(const LoginContext& context,
                                          const config::SecuritySettings& settings) {
  const JaasModule* module = context.find(kKerberosModule);
  if (module == nullptr || module->option("principal").empty())
    return fail(
        Errc::kInvalidArgument,
        fmt::format("GSSAPI has no key: set {} to {} required useKeyTab=true keyTab=\"FILE\" "
                    "principal=\"kafka/HOST@REALM\"; or list other mechanisms in sasl.enabled.mechanisms",
                    context.origin, kKerberosModule));
  constexpr std::string_view kRulesKey = "sasl.kerberos.principal.to.local.rules";
  TRIBUTARY_ASSIGN(std::string realm, default_realm());
  auto rules = KerberosRules::parse(settings.get_list(kRulesKey), std::move(realm));
  if (!rules)
    return fail(Errc::kInvalidArgument,
                fmt::format("{}: {}", settings.name_of(kRulesKey), rules.error().message));
  TRIBUTARY_ASSIGN(GssCredential credential,
                   service_credential(module->option("principal"), module->option("keyTab")));
  return std::make_shared<KerberosServer>(std::move(credential), std::move(*rules), *module);
}

}  // namespace tributary::sasl
