#include "session.h"
#include "settings.h"

namespace tributary::sasl {
namespace {

class ConfiguredServer final : public ListenerServer {
 public:
  ConfiguredServer(std::shared_ptr<Offers> offers, ServerOptions options)
      : offers_(std::move(offers)), options_(std::move(options)), contexts_(offers_->all.size()) {}

  std::unique_ptr<ServerSession> begin() const override { return begin_session(offers_); }
  size_t max_frame_bytes() const override { return offers_->max_frame_bytes; }

  Status reload(const config::Values& values) override {
    std::vector<std::optional<LoginContext>> contexts;
    std::vector<MechanismPtr> mechanisms;
    for (const Offer& offer : offers_->all) {
      TRIBUTARY_ASSIGN(LoginContext context, server_context(values, offers_->listener, offer.name));
      const auto settings = config::SecuritySettings::of_listener(values, offers_->listener, offer.name);
      TRIBUTARY_ASSIGN(MechanismPtr mechanism, contexts_[contexts.size()] == context
                                                   ? offer.mechanism()
                                                   : make(offer.name, context, settings));
      contexts.emplace_back(std::move(context));
      mechanisms.push_back(std::move(mechanism));
    }
    contexts_ = std::move(contexts);
    for (size_t i = 0; i < mechanisms.size(); ++i) offers_->all[i].set_mechanism(std::move(mechanisms[i]));
    return {};
  }

  void report(MetricSink& sink) const override {
    for (const Offer& offer : offers_->all) {
      const auto count = [&](std::string_view name, std::string_view help, const Counter& counter) {
        sink.counter(fmt::format("kafka_server_socket_server_metrics_{}", name), help,
                     {{"listener", offers_->listener}, {"mechanism", offer.name}},
                     static_cast<double>(counter.value()));
      };
      count("successful_authentication_total", "Successful SASL authentications.", offer.logins);
      count("failed_authentication_total", "Failed SASL authentications.", offer.failed_logins);
      count("successful_reauthentication_total", "Successful SASL re-authentications.", offer.renewals);
      count("failed_reauthentication_total", "Failed SASL re-authentications.", offer.failed_renewals);
      count("expired_connections_killed_count", "Connections closed because their SASL session expired.",
            offer.expired_sessions);
      offer.mechanism()->report(sink, offers_->listener);
    }
  }

  bool can_have_troubles() const override {
    return std::ranges::any_of(offers_->all, [](const Offer& offer) {
      return offer.name == "OAUTHBEARER" || offer.name == "GSSAPI";
    });
  }

  std::vector<Trouble> troubles() const override {
    std::vector<Trouble> found;
    for (const Offer& offer : offers_->all) {
      if (auto trouble = offer.mechanism()->trouble())
        found.emplace_back(std::move(*trouble)).mechanism = offer.name;
    }
    return found;
  }

 private:
  Result<MechanismPtr> make(const std::string& name, const LoginContext& context,
                            const config::SecuritySettings& settings) const {
    if (const auto hash = crypto::scram_hash_of(name)) return make_scram_server(*hash, options_.users);
    if (name == "PLAIN") return make_plain_server(context);
    if (name == "OAUTHBEARER") return make_oauth_server(context, settings, options_);
    if (name == "GSSAPI") return make_kerberos_server(context, settings);
    return fail(Errc::kInvalidArgument,
                fmt::format("{} has {:?}; use {}", settings.name_of("sasl.enabled.mechanisms"), name,
                            kMechanismNames));
  }

  const std::shared_ptr<Offers> offers_;
  const ServerOptions options_;
  std::vector<std::optional<LoginContext>> contexts_;  // from which the mechanisms were made
};

}  // namespace

Result<std::shared_ptr<ListenerServer>> make_server(const config::Values& values, const std::string& listener,
                                                    ServerOptions options) {
  const auto settings = config::SecuritySettings::of_listener(values, listener);
  auto offers = std::make_shared<Offers>(Offers{
      options.clock, listener, static_cast<size_t>(number_of(settings, "sasl.server.max.receive.size")),
      number_of(settings, "connection.failed.authentication.delay.ms")});
  for (const std::string& name : settings.get_list("sasl.enabled.mechanisms")) {
    offers->all.emplace_back(name, number_of(config::SecuritySettings::of_listener(values, listener, name),
                                             "connections.max.reauth.ms"));
  }
  if (offers->all.empty())
    return fail(Errc::kInvalidArgument,
                fmt::format("listener {} offers no mechanism: set {} to {}", listener,
                            settings.name_of("sasl.enabled.mechanisms"), kMechanismNames));
  auto server = std::make_shared<ConfiguredServer>(std::move(offers), std::move(options));
  if (const Status loaded = server->reload(values); !loaded)
    return fail(loaded.error().code, fmt::format("listener {}: {}", listener, loaded.error().message));
  return server;
}

}  // namespace tributary::sasl
