// A read-only Iceberg REST catalog with the tables of the topics, in the namespace `topics`. Any thread.
#pragma once
#include "tributary/web/http_api.h"

namespace tributary::web {

struct TableCatalog {
  struct Loaded {
    std::string location, metadata;  // of the newest metadata file
  };

  // The caller has the role that the request needs. Waits for the store.
  admin::HttpResponse answer(const admin::HttpRequest& request) const;

  const Node& node;
  std::function<Result<std::vector<std::string>>()> list;
  std::function<Result<Loaded>(const std::string& topic)> load;  // fails with kNotFound if there is none
};

}  // namespace tributary::web
