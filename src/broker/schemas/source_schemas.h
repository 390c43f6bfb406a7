// The schemas of a link's source. Any thread; nothing waits.
//
// It tells whether a schema has arrived in this cluster. To know that one is still on its way, and is not
// just five bytes that look like an id, it reads the source's _schemas itself.
//
// It is also the catalog of the link's filters. They must not drop a record that the source can decode. So it
// asks the source's registry for what the link does not copy, also if this cluster has no registry.
#pragma once
#include <set>

#include "schemas/schema_service.h"
#include "tributary/client/address.h"
#include "tributary/schema/catalog.h"

namespace tributary::schema {
class Store;
}

namespace tributary::broker {

class SourceSchemas final : public schema::Catalog, public std::enable_shared_from_this<SourceSchemas> {
 public:
  SourceSchemas(SchemaService& service, const link::LinkDefinition& link, const client::Security& security);
  ~SourceSchemas() override;
  void set_brokers(std::vector<client::Address> brokers);  // beside the link's bootstrap
  // The source's copies of other clusters' schemas, each with the topic that this link copies it into, if
  // any.
  using LinkedTopics = std::map<std::string, std::string>;
  void set_linked_topics(LinkedTopics topics);

  // `subject` is that of the source. Fails with kBusy until the source has replied.
  Result<schema::SchemaPtr> find(const schema::SchemaName& name, std::string_view subject) override;

  // The rest is only for a link that copies schemas.
  bool has_arrived(const schema::SchemaName& name) const;
  // Has the schemas of both clusters read again. Returns a number for is_answered().
  uint64_t ask();
  bool is_answered(uint64_t question) const;
  void recheck_access();  // if the source has denied it, because no further record may ask again
  // As of the last answer. Reports a schema that the source has, but that this link does not copy.
  bool is_on_its_way(const schema::SchemaName& name) const;
  std::string waiting_for(const schema::SchemaName& name) const;

 private:
  using Clock = std::chrono::steady_clock;
  using Wanted = std::pair<schema::SchemaName, std::string>;  // with the subject
  struct Source;

  void begin_work();
  void work();
  Status read_here();
  Status read_source();
  bool is_copied(const std::string& link_there) const REQUIRES(mutex_);
  Status look_up(const Wanted& wanted);

  SchemaService& service_;
  const std::string link_;
  const bool is_copied_;
  const std::unique_ptr<Source> source_;  // for one task at a time
  mutable Mutex mutex_;
  std::vector<client::Address> brokers_ GUARDED_BY(mutex_);
  LinkedTopics linked_topics_ GUARDED_BY(mutex_);
  bool is_busy_ GUARDED_BY(mutex_) = false;
  bool is_denied_ GUARDED_BY(mutex_) = false;
  std::string fault_ GUARDED_BY(mutex_);  // of the last task
  uint64_t asked_ GUARDED_BY(mutex_) = 0, begun_ GUARDED_BY(mutex_) = 0, answered_ GUARDED_BY(mutex_) = 0;
  std::shared_ptr<const schema::Store> store_ GUARDED_BY(mutex_);
  std::set<Wanted> wanted_ GUARDED_BY(mutex_);
  std::map<Wanted, Result<schema::SchemaPtr>> found_ GUARDED_BY(mutex_);
  std::map<std::string, size_t> misses_ GUARDED_BY(mutex_);  // by subject: ids in a row that were not found
  Clock::time_point found_at_ GUARDED_BY(mutex_);
  bool has_no_registry_ GUARDED_BY(mutex_) = false;  // neither cluster
};

}  // namespace tributary::broker
