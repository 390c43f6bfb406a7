// One side of TLS whose certificates can be replaced while it is in use. make_tls_server() and
// make_tls_client() return such objects. A program that runs for long calls refresh() on each of them from
// time to time. Any thread; the functions that read files say so.
#pragma once
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/base/mutex.h"
#include "tributary/config/security_settings.h"
#include "tributary/transport/tls.h"

namespace tributary::transport {

struct Context;

enum class Side : uint8_t { kServer, kClient };

// How nodes use a listener among themselves. They show its certificate in both roles and check it with its
// trust store.
enum class NodeUse : uint8_t { kNone, kServer, kClient, kServerAndClient };

struct CertificateInUse {
  std::string source;  // a path, or the name of the setting that has the text
  std::string subject;
  std::string serial;
  TimestampMs expires = 0;
  bool is_own = false;   // in the key store
  bool is_leaf = false;  // of the own key

  auto operator<=>(const CertificateInUse&) const = default;
};

class ReloadableTls final : public TlsServer, public TlsClient {
 public:
  // Reads files. A certificate that names `advertised_host` is not replaced by one that does not.
  static Result<std::shared_ptr<ReloadableTls>> open(Side side, const config::SecuritySettings& settings,
                                                     NodeUse use = NodeUse::kNone,
                                                     std::string advertised_host = {});

  std::unique_ptr<Transport> accept(Descriptor socket) const override;
  std::unique_ptr<Transport> connect(Descriptor socket, const std::string& host) const override;

  // Takes effect in the next refresh(). Returns false if these are the settings already.
  bool change_settings(const config::SecuritySettings& settings);
  // Reads the files again if the settings have changed, or if the files have changed and then stayed the same
  // since the last call. Returns true if new connections get new stores now. After an error the old ones
  // stay, and later calls try again. One thread at a time.
  Result<bool> refresh(TimestampMs now);
  // Reads files. Says why these settings must not replace the current ones, by Kafka's rules.
  Status check_change(const config::SecuritySettings& settings, TimestampMs now) const;

  // A client says why it would refuse a server at `host` that shows these certificates, in PEM.
  Status check_server(std::string_view chain, const std::string& host) const;
  // A server says why it can admit no client. Empty if it can.
  std::string why_closed(TimestampMs now) const;
  // From now on, the user name of the own certificate stays one of `names` if it is one. Before refresh().
  void keep_name_among(std::set<std::string> names) { kept_names_ = std::move(names); }

  // Why the last reload has failed, until one succeeds.
  std::optional<std::string> failure() const;
  std::vector<CertificateInUse> certificates() const;
  // The prefix of the settings, such as listener.name.internal.
  std::string name() const;

 private:
  ReloadableTls(std::shared_ptr<const Context> context, NodeUse use, std::string advertised_host,
                std::string stamp);
  std::shared_ptr<const Context> current() const;
  Result<std::shared_ptr<const Context>> load_next(const config::SecuritySettings& settings,
                                                   TimestampMs now) const;

  const NodeUse use_;
  const std::string advertised_host_;
  std::set<std::string> kept_names_;
  mutable Mutex mutex_;
  std::shared_ptr<const Context> context_ GUARDED_BY(mutex_);
  std::shared_ptr<const config::SecuritySettings> wanted_ GUARDED_BY(mutex_);
  bool settings_changed_ GUARDED_BY(mutex_) = false;
  std::optional<std::string> failure_ GUARDED_BY(mutex_);
  // Of refresh():
  std::vector<std::string> files_;
  std::string seen_stamp_;
  std::string tried_stamp_;
  TimestampMs tried_at_ = 0;
};

}  // namespace tributary::transport
