// The schema registry of this broker, if schema.registry.listen is set. Tells it what the metadata says, and
// shows its problems. Any thread, unless a method says otherwise.
#pragma once
#include "schemas/task_queue.h"
#include "shard/node.h"
#include "tributary/base/metrics.h"
#include "tributary/control/image.h"
#include "tributary/link/gathered_topics.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/schema/service.h"

namespace tributary::schema {
class Rights;
}
namespace tributary::registry {
class Registry;
}

namespace tributary::broker {

class SchemaService {
 public:
  // `hold` returns why the cluster is held.
  SchemaService(Node& node, std::function<std::string()> hold);
  ~SchemaService();

  // Main thread. open() comes before any other thread runs, and start() when the broker serves clients.
  void open();
  void start(const std::string& own_address);
  void stop();
  bool is_stopping() const { return is_stopping_; }  // any thread

  void follow(const control::ImagePtr& image);
  // By the names of the links.
  void set_gathered(std::map<std::string, link::GatheredTopics> topics);

  // Null if it is off.
  registry::Registry* registry() const { return registry_; }
  // These two need a registry. The first one blocks; `who` is for the log of changes.
  schema::Reply call(const schema::Call& call, const schema::Rights& rights, std::string_view who);
  std::optional<schema::Reply> call_at_once(const schema::Call& call, const schema::Rights& rights);
  void show(MetricSink& sink) const;

  Node& node;
  TaskQueue calls{node.jobs, 16};
  TaskQueue source_reads{node.jobs, 16};

 private:
  class Host;
  void count(const schema::Reply& reply);

  const std::function<std::string()> hold_;
  std::atomic<bool> is_stopping_ = false;
  std::unique_ptr<Host> host_;
  registry::Registry* registry_ = nullptr;  // of the host
  std::array<Counter, 3> replies_;          // by success, fault of the client and fault of the registry
};

}  // namespace tributary::broker
