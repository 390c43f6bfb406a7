// Finds the versions that have a schema, by its id, its GUID or its digest. One thread at a time.
#pragma once
#include <boost/unordered/unordered_flat_map.hpp>
#include <set>

#include "tributary/schema/entries.h"

namespace tributary::schema {

class NameIndex {
 public:
  // It replaces a version with the same subject, number and id.
  void add(const VersionPtr& version);
  void remove(const VersionPtr& version);

  std::vector<VersionPtr> first_in_each_context(const SchemaName& name) const;
  std::vector<VersionPtr> in_context(const SchemaName& name, std::string_view context, size_t most) const;
  VersionPtr last_in_subject(const SchemaName& name, std::string_view subject) const;

 private:
  struct Hash {
    size_t operator()(const SchemaName& name) const;
  };
  using Rank =
      std::tuple<std::string_view, std::string_view, int32_t, int32_t>;  // context, subject, number, id
  struct Order {
    using is_transparent = void;
    static Rank rank_of(const VersionPtr& version);
    static Rank rank_of(const Rank& rank) { return rank; }
    bool operator()(const auto& a, const auto& b) const { return rank_of(a) < rank_of(b); }
  };
  using Uses = std::set<VersionPtr, Order>;

  const Uses& uses_of(const SchemaName& name) const;

  boost::unordered_flat_map<SchemaName, Uses, Hash> uses_;
};

}  // namespace tributary::schema
