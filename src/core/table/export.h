// Collects the rows of records, and commits them together with the positions. After a failure it must be
// discarded.
#pragma once
#include "data_files.h"
#include "row_encoder.h"
#include "source.h"

namespace tributary::table {

class Export {
 public:
  // All must outlive this object.
  Export(Table& table, const WriterOptions& options, const CommitTerms& terms)
      : table_(table),
        options_(options),
        terms_(terms),
        draft_(table.metadata()),
        runs_(table, terms.random, options.commit_bytes / 32) {}

  // What the next commit stores. The caller may change positions and times.
  Metadata& draft() { return draft_; }
  // The next commit removes all rows of this partition, in a table of the kind kLatest.
  void clear(int32_t partition) { cleared_.insert(partition); }
  // Adds the records of the archived segment at the partition's position. Commits whenever the rows reach
  // their limit, or the columns change. A table of the kind kLatest first collects sorted runs.
  Status add(const Waiting& waiting);
  bool has_committed() const { return has_committed_; }
  bool has_changes() const;
  Status commit();

 private:
  struct Row {
    size_t begin = 0, size = 0;
    int32_t part = 0;
    bool may_be_known = false;  // see Position::earlier_end
  };

  Status prepare();
  Status take_columns();
  Result<bool> add_record(int32_t partition, const wire::BatchView& batch, const wire::RecordView& record);
  ByteView bytes_of(const Row& row) const { return ByteView(bytes_).subspan(row.begin, row.size); }
  bool has_rows() const { return !rows_.empty() || runs_.size() > 0 || filed_bytes_ > 0; }
  bool is_full() const;
  Status make_room();
  SortedRows sorted_rows() const;
  Status drop_known_rows();
  Status append_rows(Commit& commit);
  Status replace_rows(Commit& commit);

  Table& table_;
  const WriterOptions& options_;
  const CommitTerms terms_;
  Metadata draft_;
  std::optional<RowEncoder> encoder_;
  std::optional<formats::TableFormat> format_;  // of `draft_` and `rows_`
  bool has_new_columns_ = false;                // the encoder is ahead of these
  // In a table of the kind kRecords, the rows of the first day go into their file at once. Others wait in
  // `rows_`.
  std::optional<FileBuilder> file_;
  size_t filed_bytes_ = 0;
  std::vector<uint8_t> bytes_;
  std::vector<Row> rows_;
  SortedRuns runs_;  // older than `rows_`
  std::set<int32_t> cleared_;
  bool has_committed_ = false;
};

}  // namespace tributary::table
