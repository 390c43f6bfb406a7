// Charges one request to its client's quotas. A client above a quota is answered at once, is told the pause,
// and its connection takes no request for that long (KIP-219). On the connection's shard.
#pragma once
#include <memory>
#include <string_view>

#include "tributary/net/connection.h"
#include "tributary/wire/api_key.h"

namespace tributary::broker {

struct ClientQuotas;
class Shard;

class RequestQuota {
 public:
  // The connection outlives the object.
  RequestQuota(Shard& shard, net::Connection& connection, std::string_view client_id);

  bool applies() const { return quotas_ != nullptr; }
  void exempt() { quotas_.reset(); }
  void charge_produce(size_t bytes);
  // Returns false if the records must be left out of the response. They are not charged then.
  bool try_charge_fetch(size_t bytes);
  void charge_scan(size_t bytes);  // records that a filter has read, whether they are sent or not
  // For records that are locked while they are out: the pause comes with the next fetch, by pause_for_debt().
  void charge_next_fetch(size_t bytes);
  // Returns false if the client owes nothing. Otherwise it pauses, but no longer than this.
  bool pause_for_debt(int64_t longest_ms);
  size_t largest_fetch() const;
  void charge_time(int64_t ns);
  // Returns throttle_time_ms for the response, which is at least the controller's pause.
  int32_t finish(int32_t controllers_pause_ms = 0) {
    return applies() || controllers_pause_ms > 0 ? settle(controllers_pause_ms) : 0;
  }

 private:
  int32_t settle(int32_t controllers_pause_ms);
  void pause(int64_t ms);
  int64_t now_ms() const;

  net::Connection& connection_;
  std::shared_ptr<const ClientQuotas> quotas_;  // null if the client has none
  int64_t pause_ms_ = 0;
};

// Returns true if the body of this response begins with throttle_time_ms. It knows the responses that are
// encoded on other threads or nodes.
bool begins_with_throttle_time(wire::ApiKey key, int16_t version);
// Returns a pause if connections from `host` come too quickly. Counts the connection otherwise.
int64_t charge_connection(Shard& shard, std::string_view host);

}  // namespace tributary::broker
