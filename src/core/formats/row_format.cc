#include "tributary/formats/row_format.h"

#include "avro_file.h"
#include "parquet_file.h"
#include "tributary/formats/row_writer.h"

namespace tributary::formats {
namespace {

class AvroFormat final : public RowFormat {
 public:
  AvroFormat(std::string schema, AvroCodec codec)
      : schema_(std::move(schema)), compressor_(codec, DeflateForm::kRaw) {}

  std::string_view extension() const override { return "avro"; }
  std::unique_ptr<RowFile> open(std::string_view name) override {
    return std::make_unique<AvroFile>(schema_, compressor_, marker_of(name));
  }

 private:
  const std::string schema_;
  BlockCompressor compressor_;
};

class ParquetFormat final : public RowFormat {
 public:
  ParquetFormat(ParquetSchema schema, AvroCodec codec)
      : schema_(std::move(schema)), compressor_(codec, DeflateForm::kGzip) {}

  std::string_view extension() const override { return "parquet"; }
  std::unique_ptr<RowFile> open(std::string_view) override {
    return std::make_unique<ParquetFile>(schema_, compressor_);
  }

 private:
  const ParquetSchema schema_;
  BlockCompressor compressor_;
};

}  // namespace

Result<std::unique_ptr<RowFormat>> RowFormat::make(FileFormat format, AvroCodec codec,
                                                   const ValueSchema* values, bool has_key_json) {
  if (format == FileFormat::kAvro)
    return std::make_unique<AvroFormat>(row_schema(values, has_key_json), codec);
  TRIBUTARY_ASSIGN(ParquetSchema columns, ParquetSchema::make(row_types(values, has_key_json)));
  return std::make_unique<ParquetFormat>(std::move(columns), codec);
}

}  // namespace tributary::formats
