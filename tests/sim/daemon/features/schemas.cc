// Clients register schemas in each cluster all day. No id is given twice, and no schema is lost: neither in
// its cluster, nor on its way to the centre.
#include "features/features.h"
#include "tributary/registry/through_brokers.h"

namespace tributary::sim::daemon {
namespace {

class Schemas final : public Workload {
 public:
  explicit Schemas(Day& day) : day_(day) {
    for (const Cluster* cluster : day.clusters()) {
      expect_registration(*cluster);
      for (int i = 0; i < 2; ++i)
        writers_.push_back(&os::start_thread(os::current_process(), [this, cluster] { write(*cluster); }));
    }
  }

  void await(const Ends&) override {
    for (const Cluster* cluster : day_.clusters()) expect_registration(*cluster);
    for (const Cluster* cluster : day_.clusters())
      expect_schemas("lost", *cluster, registered_[cluster->name]);
    if (day_.centre) expect_schemas("stalled", *day_.centre, copied_ = registered_[day_.region.name]);
  }

  void stop() override {
    goes_on_ = false;
    for (os::Thread* writer : writers_) os::join(*writer);
  }

  // A failover may have ended the links before the last schemas.
  void audit() override {
    for (const Cluster* cluster : day_.clusters())
      expect_schemas("lost", *cluster, registered_[cluster->name]);
    if (day_.centre) expect_schemas("lost", *day_.centre, copied_);
  }

 private:
  using Registered = std::map<int, int>;  // by id, the size that tells the schema from all others

  // Pauses grow, because some days are very long.
  void write(const Cluster& cluster) {
    for (Nanos pause = kSecond; goes_on_; pause += 100 * kMillisecond) {
      (void)try_to_register(cluster);
      os::sleep(os::between(0, pause));
    }
  }

  void expect_registration(const Cluster& cluster) {
    day_.eventually("stalled", [&] { return try_to_register(cluster); });
  }

  Complaint try_to_register(const Cluster& cluster) {
    const int size = ++last_size_;
    const Json schema = {{"type", "fixed"}, {"name", "F"}, {"size", size}};
    client::Cluster client = cluster.connect(15 * kSecond);
    const auto reply = registry::ask_brokers(client, {"POST", fmt::format("/subjects/s{}/versions", size),
                                                      Json{{"schema", schema.dump()}}.dump()});
    if (!reply || reply->status != 200) return reply ? reply->body : reply.error().message;
    const int id = Json::parse(reply->body).at("id");
    say("{} has registered the schema {}", cluster.name, id);
    for (const auto& [name, all] : registered_) {
      if (all.contains(id))
        found("doubled", "{} gives the id {}, which {} has given", cluster.name, id, name);
    }
    registered_[cluster.name][id] = size;
    return {};
  }

  // Only a copy may lack a schema for a while.
  void expect_schemas(std::string_view kind, const Cluster& cluster, Registered left) const {
    day_.eventually("stalled", [&] {
      client::Cluster client = cluster.connect(15 * kSecond);
      for (; !left.empty(); left.erase(left.begin())) {
        const auto [id, size] = *left.begin();
        const auto reply = registry::ask_brokers(client, {"GET", fmt::format("/schemas/ids/{}/schema", id)});
        if (!reply) return reply.error().message;
        const Complaint said = fmt::format("{} says about the schema {}: {}", cluster.name, id, reply->body);
        if (reply->status == 404 && kind == "lost") end_with(kind, said);
        if (reply->status != 200) return Complaint(said);
        if (Json::parse(reply->body).at("size") != size) end_with("changed", said);
      }
      return Complaint();
    });
  }

  Day& day_;
  std::map<std::string, Registered> registered_;  // by cluster
  Registered copied_;                             // those of the region that the centre has had
  int last_size_ = 0;
  bool goes_on_ = true;
  std::vector<os::Thread*> writers_;
};

}  // namespace

Work run_schemas(Day& day) { return std::make_unique<Schemas>(day); }

}  // namespace tributary::sim::daemon
