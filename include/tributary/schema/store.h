// What the topic _schemas says, and its copies from other clusters. Each copy is a read-only context with the
// name of its link. Loading checks no rule of the API, and parses no schema. Any thread.
//
// An id of another cluster stays when its version is deleted or replaced there. Records with that id may
// still be here.
#pragma once
#include <map>
#include <set>

#include "tributary/base/mutex.h"
#include "tributary/schema/entries.h"

namespace tributary::schema {

class NameIndex;

class Store {
 public:
  Store();
  ~Store();

  // `link` is empty for this cluster's own topic. Fails, and changes nothing, if the record is no registry's.
  Status apply(std::string_view link, Offset offset, std::string_view key,
               std::optional<std::string_view> value);

  // Unless they say otherwise, all of these include soft-deleted versions.
  std::vector<VersionPtr> versions(std::string_view subject) const;  // the oldest first
  VersionPtr find(std::string_view subject, int32_t number) const;
  // Returns what the reference meant when `from` was written.
  VersionPtr resolve(const Version& from, const Reference& reference) const;
  std::vector<VersionPtr> referrers(const Version& version) const;
  // Return versions that have this schema: one in each context, some in a context, and one of a subject. The
  // first has more if a link's source has given the id to several schemas.
  std::vector<VersionPtr> in_each_context(const SchemaName& name) const;
  std::vector<VersionPtr> in_context(const SchemaName& name, std::string_view context, size_t most) const;
  VersionPtr in_subject(const SchemaName& name, std::string_view subject) const;

  struct Subject {
    std::string name;
    bool is_live = false;
  };
  std::vector<Subject> subjects(std::string_view prefix) const;
  std::vector<std::string> contexts() const;  // those with subjects, without the default one
  bool is_linked(std::string_view context) const;

  // `scope` is a subject or a context. They return only what it has itself.
  std::optional<Config> config(std::string_view scope) const;
  std::optional<Mode> mode(std::string_view scope) const;
  std::vector<std::string> scopes_with_mode() const;
  // Returns the token with which the promotion was adopted, or an empty text (schema/adoption.h).
  std::string adoption(std::string_view promotion) const;

  struct HighestId {
    int32_t id = 0;        // 0: there has been none
    std::string topic_id;  // in which a writer has last noted it; empty if none has
  };
  // Of all contexts, also those of links.
  HighestId highest_id(int32_t range) const;
  // Returns one for each way in which the key has been written. Compaction takes them for different keys.
  std::vector<Record> tombstones(const Key& key) const;

  struct Totals {
    size_t versions = 0, bytes = 0;
    std::string overlap;  // names an id that two clusters have given to different schemas; empty if none
  };
  Totals totals() const;

 private:
  // The views point into the versions.
  using Place = std::pair<std::string_view, int32_t>;  // subject and number
  using StoredPlace = std::pair<std::string, int32_t>;
  struct Displaced {
    VersionPtr version;
    Offset until = 0;
  };

  void take(std::string_view link, Offset offset, Entry entry) REQUIRES(mutex_);
  void take_schema(std::string_view link, Offset offset, Entry entry) REQUIRES(mutex_);
  void soft_delete(std::string_view subject, int32_t last_version) REQUIRES(mutex_);
  void clear(std::string_view scope, Offset offset) REQUIRES(mutex_);
  void add(const VersionPtr& version) REQUIRES(mutex_);
  void remove(const VersionPtr& version) REQUIRES(mutex_);
  void displace(const VersionPtr& version, Offset offset) REQUIRES(mutex_);
  void index(const VersionPtr& version) REQUIRES(mutex_);
  void note_id(const VersionPtr& version) REQUIRES(mutex_);
  std::vector<VersionPtr> versions_of(std::string_view subject) const REQUIRES(mutex_);

  mutable Mutex mutex_;
  EntryReader reader_ GUARDED_BY(mutex_);
  std::map<Place, VersionPtr> versions_ GUARDED_BY(mutex_);
  std::unique_ptr<NameIndex> by_name_ GUARDED_BY(mutex_);
  std::map<StoredPlace, std::set<VersionPtr>> referrers_ GUARDED_BY(mutex_);
  std::multimap<Place, Displaced> displaced_ GUARDED_BY(mutex_);
  std::map<std::string, Config, std::less<>> configs_ GUARDED_BY(mutex_);
  std::map<std::string, Mode, std::less<>> modes_ GUARDED_BY(mutex_);
  std::map<std::string, std::string, std::less<>> adoptions_ GUARDED_BY(mutex_);
  std::map<int32_t, HighestId> highest_ids_ GUARDED_BY(mutex_);      // by range
  std::multimap<SchemaName, VersionPtr> rivals_ GUARDED_BY(mutex_);  // of a link that has brought an id twice
  std::map<Key, std::set<std::string>> spellings_ GUARDED_BY(mutex_);  // other than ours
  std::set<std::string, std::less<>> links_ GUARDED_BY(mutex_);
  Totals totals_ GUARDED_BY(mutex_);
};

}  // namespace tributary::schema
