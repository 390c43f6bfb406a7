// The routes of the HTTP API. Each subject has a file with its handlers and their table.
#pragma once
#include <span>

#include "call.h"

namespace tributary::web {

struct Route {
  enum class Kind : uint8_t {
    kPlain,
    kVerdict,   // parts that fail are the answer
    kCanStop,   // the same, but a script that looks only at the status must not go on; never shared
    kListing,   // lists the archive, so its answer is shared for longer
    kPersonal,  // depends on the caller
    kScan,      // the same, and it reads records
    kSend,      // takes a large body: a record, a schema, or a preview with many moves
  };

  std::string_view method, path;  // * is a name
  std::string_view verb;          // of the equal command; empty: there is none
  Reply (*handle)(Call&);
  Kind kind = Kind::kPlain;
};

using Routes = std::span<const Route>;

Routes cluster_routes();
Routes link_routes();  // also replays, the archive and tables
Routes topic_routes();
Routes record_routes();
Routes schema_routes();
Routes group_routes();  // also transactions
Routes security_routes();
// The first route that matches a request answers it.
const std::vector<Route>& all_routes();

template <auto kOperation>
Reply without_options(Call& call) {
  return call.run(kOperation, {});
}

// For an operation that was given one name, and has returned a list.
Result<Json> only_item(const Call& call, Result<Json> list);

}  // namespace tributary::web
