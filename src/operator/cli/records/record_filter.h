// The --filter of `consume`. One thread.
#pragma once
#include "records/format.h"
#include "tributary/ops/report.h"
#include "tributary/ops/typed_filter.h"

namespace tributary::cli {

class RecordFilter {
 public:
  // With an empty text, it keeps all records. Notes how it has understood a text that it had to rewrite.
  Status set(const std::string& typed, ops::Report& report);
  // Fails if it needs a schema, and the registry does not answer.
  Result<bool> keeps(const RecordView& record, schema::Catalog& catalog);
  // Notes how many records it could not judge, if any.
  void finish(ops::Report& report) const;

 private:
  std::optional<link::Filter> filter_;
  link::Filter::Scratch scratch_;
  link::UnparsableRecords unparsable_;
};

}  // namespace tributary::cli
