#include "shares/share_service.h"

#include "shares/shard_shares.h"

namespace tributary::broker {

ShareService::ShareService(Node& node)
    : node_(node), sessions_(static_cast<size_t>(node.values->get_int("group.share.max.share.sessions"))) {}

tl::expected<share::Sessions::Stepped, share::Refusal> ShareService::step(const share::Sessions::Step& step) {
  const Lock lock(mutex_);
  return sessions_.step(step);
}

std::vector<share::SessionState> ShareService::close_all_of(share::Sessions::Connection connection) {
  const Lock lock(mutex_);
  return sessions_.close_all_of(connection);
}

void ShareService::show(MetricSink& sink) const {
  const auto sum = [&](auto member) {
    double total = 0;
    for (const auto& shard : node_.shards)
      total += static_cast<double>((shard->shares().probe().*member).value());
    return total;
  };
  const auto acknowledged = [&](const std::string& type, Counter ShareProbe::* member) {
    sink.counter("tributary_share_acknowledged_records_total",
                 "Records that members of share groups have acknowledged.", {{"type", type}}, sum(member));
  };
  sink.counter("tributary_share_acquired_records_total", "Deliveries to members of share groups.", {},
               sum(&ShareProbe::acquired));
  acknowledged("accept", &ShareProbe::accepted);
  acknowledged("release", &ShareProbe::released);
  acknowledged("reject", &ShareProbe::rejected);
  acknowledged("renew", &ShareProbe::renewed);
  sink.counter("tributary_share_expired_locks_total", "Records that were not acknowledged in time.", {},
               sum(&ShareProbe::expired_locks));
  sink.counter("tributary_share_dead_letters_total",
               "Dead-letter records that were written for share groups.", {}, sum(&ShareProbe::dead_letters));
  sink.gauge("tributary_share_partitions",
             "Share partitions (pairs of a share group and a partition) that this broker serves.", {},
             sum(&ShareProbe::partitions));
  const Lock lock(mutex_);
  sink.gauge("tributary_share_sessions", "Open share sessions.", {}, static_cast<double>(sessions_.size()));
}

}  // namespace tributary::broker
