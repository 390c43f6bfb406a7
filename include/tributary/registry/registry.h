// The schema registry of one broker. It is a client of its own cluster: it reads the topic _schemas before it
// answers, and appends to it on condition that nobody else has. So every broker can serve every call. Any
// thread.
#pragma once
#include "tributary/registry/follower.h"
#include "tributary/schema/adoption.h"
#include "tributary/schema/catalog.h"
#include "tributary/schema/rest.h"

namespace tributary::registry {

class Registry {
 public:
  // `replicas` is for the topic, if the registry has to create it.
  Registry(Host& host, schema::Site site, int16_t replicas);

  // Blocks for up to ten seconds. The records of the outcome have been appended.
  schema::Outcome call(const schema::Call& call, const schema::Rights& rights);
  // Returns null if the call needs more than this broker's memory.
  std::optional<schema::Reply> call_at_once(const schema::Call& call, const schema::Rights& rights);

  // These two know only what has been read so far, and never wait. A miss makes the registry read again.
  Result<schema::Choice> choose(const schema::SchemaName& name, std::string_view subject);
  schema::Catalog& known() { return known_; }
  // Reads again before it says that there is no such schema.
  schema::Catalog& asking() { return asking_; }

  // The subjects of these become this cluster's own (schema/adoption.h), before the next call or in adopt().
  void set_promotions(std::vector<schema::Promotion> promotions);
  bool has_unadopted() const;
  // The same, but false for a while after a failed attempt.
  bool is_adoption_due() const;
  // Blocks for up to two seconds. Does nothing unless an adoption is due.
  Status adopt();

  Follower follower;

 private:
  using Clock = Follower::Clock;

  class Finder final : public schema::Catalog {
   public:
    Finder(Registry& registry, bool may_wait) : registry_(registry), may_wait_(may_wait) {}
    Result<schema::SchemaPtr> find(const schema::SchemaName& name, std::string_view subject) override;
    Result<schema::SchemaPtr> latest(std::string_view subject) override;

   private:
    Registry& registry_;
    const bool may_wait_;
  };
  struct Plan {
    Follower::State state;
    schema::Outcome outcome;
  };

  Plan plan(const schema::Request& request, const schema::Rights& rights);
  std::optional<schema::Reply> from_memory(const schema::Request& request, const schema::Rights& rights);
  Result<schema::Outcome> read_and_answer(const schema::Request& request, const schema::Rights& rights);
  Result<schema::Outcome> write(Plan next, const schema::Request& request, const schema::Rights& rights,
                                Clock::time_point deadline);
  Status append(const Plan& plan) REQUIRES(writing_);
  Status adopt(const schema::Promotion& promotion, Clock::time_point deadline) REQUIRES(writing_);
  Result<schema::SchemaPtr> parsed(const schema::SchemaName& name, std::string_view subject);

  Host& host_;
  const schema::Site site_;
  const int16_t replicas_;
  schema::ParseCache cache_;
  Finder known_{*this, false}, asking_{*this, true};
  Mutex writing_;
  std::optional<client::Cluster> writer_ GUARDED_BY(writing_);
  mutable Mutex mutex_;
  std::vector<schema::Promotion> promotions_ GUARDED_BY(mutex_);
  std::vector<schema::Promotion> unadopted_ GUARDED_BY(mutex_);  // as far as this broker knows
  Clock::time_point next_adoption_ GUARDED_BY(mutex_);
};

}  // namespace tributary::registry
