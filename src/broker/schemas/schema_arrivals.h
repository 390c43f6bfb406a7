// Tells whether the schemas of a link's source have arrived in this cluster. To know that a schema is still
// on its way, and is not just five bytes that look like an id, it reads the source's _schemas itself. Any
// thread.
#pragma once
#include "schemas/schema_service.h"
#include "tributary/schema/framing.h"

namespace tributary::broker {

class SchemaArrivals : public std::enable_shared_from_this<SchemaArrivals> {
 public:
  // If the link does not copy schemas, only this cluster's topics are read.
  SchemaArrivals(SchemaService& service, const link::LinkDefinition& link, const client::Security& security);
  ~SchemaArrivals();

  bool has_arrived(const schema::SchemaName& name) const;
  // Has the schemas of both clusters read again. Returns a number for is_answered().
  uint64_t ask();
  bool is_answered(uint64_t question) const;
  // As of the last answer.
  bool is_at_source(const schema::SchemaName& name) const;
  std::string fault() const;  // of the last attempt; empty if there was none

 private:
  struct Source;
  void answer();
  Status read_source();

  SchemaService& service_;
  const std::string link_;
  const std::unique_ptr<Source> source_;  // may be null
  mutable Mutex mutex_;
  uint64_t begun_ GUARDED_BY(mutex_) = 0, answered_ GUARDED_BY(mutex_) = 0;
  bool is_busy_ GUARDED_BY(mutex_) = false;
  std::string fault_ GUARDED_BY(mutex_);
};

}  // namespace tributary::broker
