#include <netdb.h>

#include "clients.h"
#include "gss.h"
#include "renewed.h"
#include "tributary/base/mutex.h"
#include "tributary/base/text.h"

namespace tributary::sasl {
namespace {

struct KerberosLogin {
  std::string service;
  std::string principal;  // may be empty with a ticket cache
  bool uses_keytab = false;
  std::string file;  // the keytab or the ticket cache; empty: the default one
};

// Returns the host, and for an address also its name, which Kafka's clients use.
std::vector<std::string> service_hosts(const std::string& host) {
  std::vector<std::string> hosts{to_lower(host)};
  addrinfo hints{}, *address = nullptr;
  hints.ai_flags = AI_NUMERICHOST;
  if (getaddrinfo(host.c_str(), nullptr, &hints, &address) != 0) return hosts;
  std::array<char, NI_MAXHOST> name{};
  if (getnameinfo(address->ai_addr, address->ai_addrlen, name.data(), name.size(), nullptr, 0, NI_NAMEREQD) ==
      0)
    hosts.push_back(to_lower(name.data()));
  freeaddrinfo(address);
  return hosts;
}

// The ticket for one server, in a cache in memory. With it, the GSS-API need not ask the KDC.
class ServiceTicket {
 public:
  explicit ServiceTicket(KerberosLibrary library) : library_(std::move(library)) {}
  ~ServiceTicket() {
    credential = {};
    if (cache_ != nullptr) krb5_cc_destroy(library_.get(), cache_);
    krb5_free_principal(library_.get(), client_);
  }

  // Blocks. Returns when the ticket expires.
  Result<TimestampMs> fetch(const KerberosLogin& login, const std::string& host) {
    TRIBUTARY_TRY(check(krb5_cc_new_unique(library_.get(), "MEMORY", nullptr, &cache_),
                        "cannot store Kerberos tickets"));
    TRIBUTARY_TRY(login.uses_keytab ? log_in_with_keytab(login) : copy_ticket_cache(login));
    Result<TimestampMs> expiry = 0;
    for (const std::string& name : service_hosts(host))
      if ((expiry = ask_for(login.service, name))) break;
    TRIBUTARY_TRY(expiry);
    OM_uint32 minor = 0;
    const OM_uint32 major = gss_krb5_import_cred(&minor, cache_, nullptr, nullptr, &credential.handle);
    if (major != GSS_S_COMPLETE) return gss_failure("cannot use the Kerberos ticket", major, minor);
    return expiry;
  }

  GssCredential credential;
  std::string server;  // its principal

 private:
  Status check(krb5_error_code code, std::string_view what) const {
    if (code == 0) return {};
    const char* text = krb5_get_error_message(library_.get(), code);
    std::string message = fmt::format("{}: {:?}", what, std::string_view(text).substr(0, 300));
    krb5_free_error_message(library_.get(), text);
    return fail(Errc::kDenied, std::move(message));
  }

  Status log_in_with_keytab(const KerberosLogin& login) {
    krb5_context library = library_.get();
    krb5_keytab keytab = nullptr;
    krb5_creds ticket{};
    krb5_error_code code = krb5_parse_name(library, login.principal.c_str(), &client_);
    if (code == 0 && !login.file.empty()) code = krb5_kt_resolve(library, login.file.c_str(), &keytab);
    if (code == 0) code = krb5_get_init_creds_keytab(library, &ticket, client_, keytab, 0, nullptr, nullptr);
    if (code == 0) code = krb5_cc_initialize(library, cache_, client_);
    if (code == 0) code = krb5_cc_store_cred(library, cache_, &ticket);
    krb5_free_cred_contents(library, &ticket);
    if (keytab != nullptr) krb5_kt_close(library, keytab);
    return check(code, fmt::format("cannot log in to Kerberos as {} with the keytab {:?}", login.principal,
                                   login.file));
  }

  Status copy_ticket_cache(const KerberosLogin& login) {
    krb5_context library = library_.get();
    krb5_ccache source = nullptr;
    krb5_error_code code = login.file.empty() ? krb5_cc_default(library, &source)
                                              : krb5_cc_resolve(library, login.file.c_str(), &source);
    if (code == 0) code = krb5_cc_get_principal(library, source, &client_);
    if (code == 0) code = krb5_cc_initialize(library, cache_, client_);
    if (code == 0) code = krb5_cc_copy_creds(library, source, cache_);
    if (source != nullptr) krb5_cc_close(library, source);
    TRIBUTARY_TRY(check(code, "cannot read the Kerberos ticket cache; run kinit"));
    if (login.principal.empty()) return {};
    krb5_principal wanted = nullptr;
    const bool is_same = krb5_parse_name(library, login.principal.c_str(), &wanted) == 0 &&
                         krb5_principal_compare(library, wanted, client_) != 0;
    krb5_free_principal(library, wanted);
    if (is_same) return {};
    return fail(Errc::kDenied, fmt::format("the Kerberos ticket cache does not belong to {0}; run kinit {0}",
                                           login.principal));
  }

  // The realm is what domain_realm in krb5.conf says, or else the client's.
  std::string realm_of(const std::string& host) const {
    char** realms = nullptr;
    std::string realm(client_->realm.data, client_->realm.length);
    if (krb5_get_host_realm(library_.get(), host.c_str(), &realms) != 0) return realm;
    if (realms[0] != nullptr && *realms[0] != '\0') realm = realms[0];
    krb5_free_host_realm(library_.get(), realms);
    return realm;
  }

  Result<TimestampMs> ask_for(const std::string& service, const std::string& host) {
    server = fmt::format("{}/{}@{}", service, host, realm_of(host));
    krb5_creds wanted{}, *ticket = nullptr;
    wanted.client = client_;
    krb5_error_code code = krb5_parse_name(library_.get(), server.c_str(), &wanted.server);
    if (code == 0) code = krb5_get_credentials(library_.get(), 0, cache_, &wanted, &ticket);
    krb5_free_principal(library_.get(), wanted.server);
    TRIBUTARY_TRY(check(code, fmt::format("cannot get a Kerberos ticket for {:?}", server)));
    const TimestampMs expiry = TimestampMs{static_cast<uint32_t>(ticket->times.endtime)} * 1000;
    krb5_free_creds(library_.get(), ticket);
    return expiry;
  }

  const KerberosLibrary library_;
  krb5_ccache cache_ = nullptr;
  krb5_principal client_ = nullptr;
};

using ServiceTickets = Renewed<ServiceTicket>;

class KerberosClientExchange final : public ClientExchange {
 public:
  KerberosClientExchange(std::shared_ptr<ServiceTickets> source, std::shared_ptr<const ServiceTicket> ticket)
      : source_(std::move(source)), ticket_(std::move(ticket)) {}
  // The server may have got new keys.
  ~KerberosClientExchange() override {
    if (context_.handle != GSS_C_NO_CONTEXT && !is_established_) source_->distrust();
  }

  ClientToken step(ByteView challenge) override {
    if (!is_established_) return establish(as_text(challenge));
    if (std::exchange(has_chosen_, true)) return std::nullopt;
    TRIBUTARY_TRY(check_security_layer(context_, as_text(challenge)));
    TRIBUTARY_ASSIGN(const std::string choice, gss_wrapped(context_, kNoSecurityLayer));
    return client_token(choice);
  }

 private:
  ClientToken establish(std::string_view challenge) {
    TRIBUTARY_ASSIGN(const GssName server, import_principal(ticket_->server));
    GssBuffer out;
    OM_uint32 minor = 0;
    gss_buffer_desc in = gss_view(challenge);
    const OM_uint32 major =
        gss_init_sec_context(&minor, ticket_->credential.handle, &context_.handle, server.handle,
                             gss_mech_krb5, GSS_C_MUTUAL_FLAG | GSS_C_SEQUENCE_FLAG | GSS_C_INTEG_FLAG, 0,
                             GSS_C_NO_CHANNEL_BINDINGS, &in, nullptr, &out.handle, nullptr, nullptr);
    is_established_ = major == GSS_S_COMPLETE;
    if (is_established_ || major == GSS_S_CONTINUE_NEEDED) return client_token(text_of(out));
    return gss_failure(fmt::format("Kerberos authentication to {:?} failed", ticket_->server), major, minor);
  }

  const std::shared_ptr<ServiceTickets> source_;
  const std::shared_ptr<const ServiceTicket> ticket_;
  GssContext context_;
  bool is_established_ = false;
  bool has_chosen_ = false;
};

class KerberosClient final : public Client {
 public:
  KerberosClient(KerberosLogin login, const Clock& clock) : login_(std::move(login)), clock_(clock) {}

  std::string_view mechanism() const override { return "GSSAPI"; }
  Result<std::unique_ptr<ClientExchange>> begin(const std::string& host, bool may_block) const override {
    auto tickets = tickets_for(host);
    TRIBUTARY_ASSIGN(auto ticket, tickets->get(may_block));
    return std::make_unique<KerberosClientExchange>(std::move(tickets), std::move(ticket));
  }

 private:
  std::shared_ptr<ServiceTickets> tickets_for(const std::string& host) const {
    constexpr size_t kMostHosts = 1000;
    const Lock lock(mutex_);
    if (const auto found = tickets_.find(host); found != tickets_.end()) return found->second;
    if (tickets_.size() == kMostHosts) tickets_.erase(tickets_.begin());
    const auto fetch = [login = login_, host,
                        &clock = clock_](const std::atomic<bool>&) -> Result<ServiceTickets::Fetched> {
      TRIBUTARY_ASSIGN(KerberosLibrary library, open_kerberos());
      auto ticket = std::make_shared<ServiceTicket>(std::move(library));
      TRIBUTARY_ASSIGN(const TimestampMs expiry, ticket->fetch(login, host));
      return ServiceTickets::Fetched{std::move(ticket), expiry - clock.wall_ms()};
    };
    return tickets_[host] = std::make_shared<ServiceTickets>(clock_, fetch);
  }

  const KerberosLogin login_;
  const Clock& clock_;
  mutable Mutex mutex_;
  mutable std::map<std::string, std::shared_ptr<ServiceTickets>> tickets_ GUARDED_BY(mutex_);  // by host
};

}  // namespace

Result<ClientPtr> make_kerberos_client(const LoginContext& context, const config::SecuritySettings& settings,
                                       const Clock& clock) {
  const JaasModule* module = context.find(kKerberosModule);
  const bool uses_keytab =
      module != nullptr && module->is_true("useKeyTab") && !module->option("principal").empty();
  if (module == nullptr || (!uses_keytab && !module->is_true("useTicketCache")))
    return fail(Errc::kInvalidArgument,
                fmt::format("GSSAPI, the default SASL mechanism, needs {} with {} and either "
                            "useTicketCache=true, or useKeyTab=true, keyTab and principal",
                            context.origin, kKerberosModule));
  constexpr std::string_view kServiceKey = "sasl.kerberos.service.name";
  const std::string service = settings.get(kServiceKey), of_module = module->option("serviceName");
  if (service.empty() && of_module.empty())
    return fail(Errc::kInvalidArgument,
                fmt::format("GSSAPI authentication needs {}, the first part of the brokers' principals",
                            settings.name_of(kServiceKey)));
  if (!service.empty() && !of_module.empty() && service != of_module)
    return fail(Errc::kInvalidArgument, fmt::format("{} differs from serviceName in {}",
                                                    settings.name_of(kServiceKey), context.origin));
  TRIBUTARY_TRY(open_kerberos());
  return std::make_shared<KerberosClient>(
      KerberosLogin{service.empty() ? of_module : service, module->option("principal"), uses_keytab,
                    module->option(uses_keytab ? "keyTab" : "ticketCache")},
      clock);
}

}  // namespace tributary::sasl
