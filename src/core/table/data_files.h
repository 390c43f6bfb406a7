// Writes, merges and searches the data files of a table. Calls wait for the store.
#pragma once
#include "rows.h"
#include "tributary/table/table.h"

namespace tributary::table {

// Collects rows of one part in a file, and adds it to a commit.
class FileBuilder {
 public:
  FileBuilder(Kind kind, formats::TableFormat& format, Commit& commit)
      : kind_(kind), format_(format), commit_(commit) {}

  // In a table of the kind kLatest, rows must come in the order of their keys.
  void add_row(ByteView row);
  Status add_file(const Table& table, const DataFile& file);
  int64_t rows() const { return described_.rows; }
  // Stores the file unless it is empty. The next row begins another one.
  Status flush();

 private:
  const Kind kind_;
  formats::TableFormat& format_;
  Commit& commit_;
  std::unique_ptr<formats::TableFile> file_;
  DataFile described_;
};

// Visits the rows of a file, and checks their number.
Status read_rows(const Table& table, const DataFile& file, const formats::TableFormat& format,
                 const std::function<Status(ByteView row)>& visit);

// Returns groups of small files of the same part that are worth merging. A group has at least `least_files`,
// unless it makes a file of half `file_bytes` or more.
std::vector<std::vector<DataFile>> plan_merges(std::vector<DataFile> files, size_t least_files,
                                               int64_t file_bytes);

// Applies rows to the `files` of one partition of a table of the kind kLatest. `changes` has one row for each
// key, in their order. A file above `split_bytes` becomes two.
Status replace_keys(const Table& table, std::vector<DataFile> files, std::span<const ByteView> changes,
                    int64_t split_bytes, formats::TableFormat& format, Commit& commit);

// Returns how many rows the table has for each of these records, which must be sorted.
Result<std::vector<int32_t>> count_rows(Table& table, std::span<const Identity> records);

}  // namespace tributary::table
