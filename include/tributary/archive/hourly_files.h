// Turns a piece of a partition's log into Avro or Parquet files, one for each hour, as Camus wrote them for
// Hadoop, Spark and Hive. A record belongs to the hour of its own timestamp. Control batches and aborted
// records are left out. The same records always give the same names and bytes.
//
// A row has the fields topic, partition, offset, timestamp, key, value and headers. With a schema for the
// values, `value` is the record that the JSON says, or that a registered schema decodes
// (archive/hourly_columns.h). If a value does not fit the schema, `value` is null and another field,
// `unparsed`, has the bytes. If it has members that the schema lacks, `original` has the bytes too. If keys
// have registered schemas, `key_json` has them as text (archive/registered_keys.h).
#pragma once
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/archive/hour_folder.h"
#include "tributary/base/bytes.h"
#include "tributary/base/ids.h"
#include "tributary/base/result.h"
#include "tributary/formats/avro_codec.h"
#include "tributary/formats/file_format.h"
#include "tributary/formats/value_schema.h"
#include "tributary/storage/log.h"

namespace tributary::schema {
class Catalog;
}

namespace tributary::archive {

class RegisteredColumns;

struct HourlyOptions {
  formats::FileFormat format = formats::FileFormat::kAvro;
  HourlyLayout layout = HourlyLayout::kCamus;
  TimeZone zone;
  formats::AvroCodec codec = formats::AvroCodec::kSnappy;
  std::optional<formats::ValueSchema> values;  // of JSON values
  schema::Catalog* catalog = nullptr;          // for keys, and for values without `values`
  size_t memory_limit = size_t{256} << 20;     // of all files together
  size_t batch_limit = size_t{512} << 20;      // of a batch when it is decompressed
};

struct LogPiece {
  std::string_view topic;
  int32_t partition = 0;
  Offset first = 0;                                      // earlier records in the batches are left out
  ByteView batches;                                      // whole ones
  std::span<const storage::AbortedTransaction> aborted;  // those that have records in the batches
  // These two make names differ if a topic is created again, or if an unclean election repeats offsets.
  Uuid topic_id{};
  Offset repeated = 0;
  // Where the piece ends, even if its last records are missing. Files that are written again after an object
  // was lost keep their names by this. Under other names they would double the remaining records.
  Offset until = 0;
};

struct HourlyFiles {
  struct File {
    std::string name;
    std::vector<uint8_t> content;
    Hour hour;
  };
  std::vector<File> files;
  Offset next = 0;  // the files have the records below; the memory limit can end them before the piece ends
  uint64_t unparsed = 0;  // values that did not fit the schema
};

// Returns kCorruption, kTooLarge or kUnsupported with the offset if a batch cannot be decoded, and
// kUnsupported with the field if Parquet cannot have the values' schema: a record that contains itself or has
// no fields. The schema of `registered` counts if there is no options.values.
Result<HourlyFiles> make_hourly_files(const LogPiece& piece, const HourlyOptions& options,
                                      RegisteredColumns* registered = nullptr);
// Returns the error that make_hourly_files() would return for the schema in the options.
Status check_schema(const HourlyOptions& options);

// Returns the last part of a file's name before its extension.
std::string file_tag(const Uuid& topic_id, Offset repeated);
// Returns the hours of the records in these batches.
Result<std::set<Hour>> hours_in(ByteView batches, const HourlyOptions& options);

}  // namespace tributary::archive
