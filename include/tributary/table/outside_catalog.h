// A namespace of an Iceberg REST catalog that somebody else runs. Calls wait for it, and any thread may make
// them. They fail with kNotFound if there is no such table.
#pragma once
#include <string>

#include "tributary/base/result.h"

namespace tributary::table {

class OutsideCatalog {
 public:
  virtual ~OutsideCatalog() = default;

  // Both return the catalog's response, which has the table's JSON in its member `metadata`.
  virtual Result<std::string> load(const std::string& table) = 0;
  // `request` is a CommitTableRequest.
  virtual Result<std::string> update(const std::string& table, const std::string& request) = 0;
  // Registers the metadata file at this URL. Creates the namespace if necessary.
  virtual Status add(const std::string& table, const std::string& metadata_url) = 0;
  // Deletes no file.
  virtual Status remove(const std::string& table) = 0;
};

}  // namespace tributary::table
