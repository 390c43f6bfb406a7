// Takes rows out of the tables of one topic name, while their writer goes on. Calls wait for the store.
#pragma once
#include "tributary/formats/row_places.h"
#include "tributary/table/table.h"

namespace tributary::table {

class RowEraser {
 public:
  RowEraser(Place place, const CommitTerms& terms) : table_(std::move(place)), terms_(terms) {}

  // Returns the keys of the data files of the table's current snapshot.
  Result<std::vector<std::string>> open();
  bool exists() const { return table_.exists(); }
  const Uuid& topic_id() const { return table_.metadata().topic_id; }
  // Returns those of the tables that have lost the name, or that are being dropped.
  Result<std::vector<std::string>> other_files() const;

  // Visits the rows of any of these files.
  Status read(const std::string& key, const formats::ErasesRow& visit) const;
  // Does nothing if the table no longer has the file. Fails with kExists if its writer is always faster.
  Status erase(const std::string& key, const formats::ErasesRow& erases);
  // Expires all snapshots but the current one, and deletes the files that it does not use.
  Status forget_history();

 private:
  Status try_to_erase(const std::string& key, const formats::ErasesRow& erases);
  Status with_retries(const std::function<Status()>& commit);

  Table table_;
  const CommitTerms terms_;
};

}  // namespace tributary::table
