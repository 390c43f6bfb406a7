#include "protobuf/protobuf_schema.h"

#include "protobuf/built_in.h"
#include "protobuf/compatibility.h"
#include "protobuf/message_indexes.h"
#include "protobuf/printer.h"
#include "protobuf/records.h"
#include "protobuf/source.h"
#include "protobuf/utf8_escapes.h"
#include "tributary/base/text.h"
#include "tributary/base/varint.h"

namespace tributary::schema::protobuf {
namespace {

constexpr const char* kOwnPath = "default";  // clients expect this name in a descriptor
constexpr size_t kDeepestImport = 100, kLongestImports = 8 * kLongestSchema;
constexpr size_t kMostOptionFields = 1 << 23;

// A file in a pool of its own, with copies of all that it imports.
struct Compiled {
  std::unique_ptr<pb::DescriptorPool> pool;
  const File* file = nullptr;
  std::string text = {};
  Entries entries = Entries::kCounted;
  bool is_printable = true;  // otherwise `text` is the original, because the file lacks some of it
};

// Earlier versions printed map<…> and counted the entries, so this tells the two apart.
constexpr std::string_view kUncountedNote = "// Message indexes do not count the entries of maps.\n";

std::string print_with(const File& file, Entries entries, Order order) {
  const bool matters = do_entries_matter(file);
  const std::string text = print_file(file, order, matters && entries == Entries::kCounted);
  return matters && entries == Entries::kUncounted ? text + '\n' + std::string(kUncountedNote) : text;
}

class ProtobufSchema final : public Schema {
 public:
  ProtobufSchema(Compiled compiled, std::vector<Import> imports)
      : Schema(std::move(imports)), compiled_(std::move(compiled)) {}

  static const Compiled& of(const Schema& schema) {
    return static_cast<const ProtobufSchema&>(schema).compiled_;
  }

  Type type() const override { return Type::kProtobuf; }

  std::string print(Form form) const override {
    const File& file = *compiled_.file;
    if (form == Form::kSerialized) {
      pb::FileDescriptorProto descriptor;
      file.CopyTo(&descriptor);
      if (compiled_.entries == Entries::kUncounted) move_entries_to_end(*descriptor.mutable_message_type());
      return to_base64(descriptor.SerializeAsString());
    }
    if (!compiled_.is_printable) return compiled_.text;
    if (form == Form::kEntriesCounted) return print_file(file, Order::kDeclared, false);
    if (form == Form::kEntriesUncounted) return print_with(file, Entries::kUncounted, Order::kDeclared);
    if (form == Form::kByKind) {
      const bool counts = do_entries_matter(file) && compiled_.entries == Entries::kCounted;
      return print_file(file, Order::kByKind, counts);
    }
    return form == Form::kNormalized ? print_with(file, compiled_.entries, Order::kSorted) : compiled_.text;
  }

  Status to_json(ByteView data, std::string& out) const override {
    TRIBUTARY_ASSIGN(const Message* message, take_message(data));
    const size_t before = out.size();
    Status status = message_to_json(*compiled_.pool, *message, data, out);
    if (!status) out.resize(before);
    return status;
  }

  Status from_json(std::string_view json, std::string_view name, std::vector<uint8_t>& data) const override {
    TRIBUTARY_ASSIGN(const Message* message, message_named(std::string(trim(name, "."))));
    std::vector<int32_t> indexes = indexes_of(*message, compiled_.entries);
    if (indexes == std::vector{0}) indexes.clear();
    std::string bytes;
    put_varint(zigzag64(std::ssize(indexes)), bytes);
    for (const int32_t index : indexes) put_varint(zigzag32(index), bytes);
    TRIBUTARY_TRY(message_from_json(*compiled_.pool, *message, json, bytes));
    data.insert(data.end(), bytes.begin(), bytes.end());
    return {};
  }

  Result<std::unique_ptr<Columns>> columns(ByteView data, ColumnStyle style) const override {
    TRIBUTARY_ASSIGN(const Message* message, take_message(data));
    return columns_of(*compiled_.pool, *message, style,
                      [this](ByteView& rest) { return take_message(rest).has_value(); });
  }

  std::string_view message_of(ByteView data) const override {
    const auto message = take_message(data);
    return message ? (*message)->full_name() : std::string_view();
  }

 private:
  Result<std::vector<std::string>> compare(const Schema& writer, Policy) const override {
    return compare_files(*compiled_.file, *of(writer).file);
  }

  // KafkaJS writes no indexes, and means the first message. Its data begins with a tag, which as a count
  // would be at least 4.
  Result<const Message*> take_message(ByteView& data) const {
    constexpr uint8_t kLowestTag = 8;
    const ByteView whole = data;
    if (!whole.empty() && whole.front() == 0 && compiled_.file->message_type_count() > 0) {
      data = data.subspan(1);
      return compiled_.file->message_type(0);
    }
    auto message = take_indexed_message(data);
    if (message || whole.empty() || whole.front() < kLowestTag || compiled_.file->message_type_count() == 0)
      return message;
    data = whole;
    return compiled_.file->message_type(0);
  }

  Result<const Message*> take_indexed_message(ByteView& data) const {
    std::vector<int32_t> indexes;
    if (!take_indexes(data, indexes))
      return fail(Errc::kCorruption, "the data does not begin with the indexes of a message");
    if (const Message* message = message_at(*compiled_.file, indexes, compiled_.entries)) return message;
    return fail(Errc::kCorruption,
                fmt::format("the schema has no message with the indexes {}", join(indexes, ", ")));
  }

  Result<const Message*> message_named(const std::string& name) const {
    const File& file = *compiled_.file;
    if (file.message_type_count() == 0) return invalid("the schema has no message");
    if (name.empty()) return file.message_type(0);
    for (const std::string& full : {file.package() + '.' + name, name}) {
      const Message* message = compiled_.pool->FindMessageTypeByName(full);
      if (message != nullptr && message->file() == &file && !message->options().map_entry()) return message;
    }
    return invalid(fmt::format("the schema has no message '{}'; its first one is {}", printable(name),
                               file.message_type(0)->full_name()));
  }

  const Compiled compiled_;
};

// Builds a file behind all that it imports. A path stands for one file: that of the nearest reference.
class Linker {
 public:
  Linker(const std::vector<Import>& imports, pb::DescriptorPool& pool, const Changes& changes)
      : pool_(pool), changes_(changes) {
    std::set<const Schema*> seen;
    for (std::deque<const std::vector<Import>*> open = {&imports}; !open.empty(); open.pop_front()) {
      for (const Import& import : *open.front()) {
        references_.emplace(import.name, &ProtobufSchema::of(*import.schema));
        if (seen.insert(import.schema.get()).second) open.push_back(&import.schema->imports());
      }
    }
  }

  Result<const File*> link(const std::string& path, Source& source) {
    if (std::ranges::count(open_, path) > 0)
      return invalid(fmt::format("the imports form a cycle through '{}'", printable(path)));
    if (open_.size() == kDeepestImport)
      return fail(Errc::kTooLarge, fmt::format("the imports have more than {} levels", kDeepestImport));
    open_.push_back(path);
    for (const std::string& imported : source.imported_paths()) TRIBUTARY_TRY(provide(imported));
    open_.pop_back();
    TRIBUTARY_TRY(check_options(source.option_cost()));
    source.change(changes_);
    auto file = source.build(path, pool_);
    if (!file && !open_.empty())
      return invalid(fmt::format("in '{}': {}", printable(path), file.error().message));
    linked_.insert(path);
    return file;
  }

 private:
  // The options of imported files are not read again, but their types may be used.
  Status check_options(const OptionCost& cost) {
    most_fields_ = std::max(most_fields_, cost.most_fields);
    has_extensions_ |= cost.has_extensions;
    if (!open_.empty() || !has_extensions_ || cost.messages * most_fields_ <= kMostOptionFields) return {};
    return fail(
        Errc::kTooLarge,
        fmt::format("the schema has too many custom options beside a message of {} fields", most_fields_));
  }

  Status provide(const std::string& path) {
    if (linked_.contains(path)) return {};
    const auto reference = references_.find(path);
    // The library's own files stay ours: options and the special forms of JSON depend on them.
    if (built_in_files().FindFileByName(path) != nullptr &&
        (reference == references_.end() || path.starts_with("google/protobuf/")))
      return {};
    Source source;
    if (reference == references_.end() && changes_.drops_options) {  // it may be needed only for these
      TRIBUTARY_TRY(link(path, source));
      return {};
    }
    if (reference == references_.end())
      return invalid(fmt::format("the schema imports '{}', but no reference has this name",
                                 printable(path.substr(0, 200))));
    imported_bytes_ += reference->second->text.size();
    if (imported_bytes_ > kLongestImports)
      return fail(Errc::kTooLarge,
                  fmt::format("the imported files have more than {} bytes", kLongestImports));
    TRIBUTARY_TRY(source.copy(*reference->second->file));
    TRIBUTARY_TRY(link(path, source));
    return {};
  }

  pb::DescriptorPool& pool_;
  const Changes changes_;
  std::map<std::string, const Compiled*> references_;
  std::vector<std::string> open_;
  std::set<std::string> linked_;
  size_t imported_bytes_ = 0, most_fields_ = 0;
  bool has_extensions_ = false;
};

// Without `checks`, the library validates neither options nor the rules of proto3, and leaves a type that it
// cannot find for later. So a changed copy must have passed the checks first.
Result<Compiled> build(std::string_view text, const std::vector<Import>& imports, const Changes& changes,
                       bool checks) try {
  Compiled compiled{std::make_unique<pb::DescriptorPool>(&built_in_files())};
  if (!checks) compiled.pool->InternalSetLazilyBuildDependencies();
  Source source;
  TRIBUTARY_TRY(source.read(text));
  TRIBUTARY_ASSIGN(compiled.file, Linker(imports, *compiled.pool, changes).link(kOwnPath, source));
  compiled.is_printable = !changes.drops_options;
  if (do_entries_matter(*compiled.file) && !source.declares_entries() &&
      without_utf8_escapes(text) != without_utf8_escapes(print_file(*compiled.file, Order::kDeclared, false)))
    compiled.entries = Entries::kUncounted;
  compiled.text = compiled.is_printable ? print_with(*compiled.file, compiled.entries, Order::kDeclared)
                                        : std::string(text);
  return compiled;
} catch (const pb::FatalException& failed_check) {
  return invalid("the Protobuf library rejects the schema: " + printable(failed_check.message()));
}

Result<Compiled> compile(std::string_view text, const std::vector<Import>& imports) {
  auto compiled = build(text, imports, {}, true);
  if (!compiled && compiled.error().code == Errc::kInvalidArgument &&
      build(text, imports, {.renames = true}, true))
    compiled = build(text, imports, {}, false);
  if (!compiled || compiled->text.size() <= kLongestSchema) return compiled;
  return fail(
      Errc::kTooLarge,
      fmt::format("with full names the schema has {} bytes, and the limit is {}; split it with references",
                  compiled->text.size(), kLongestSchema));
}

// The registry stores the printed text, so a schema is what that text says. A descriptor can say more.
Result<Compiled> compile_printed(std::string_view text, const std::vector<Import>& imports) {
  TRIBUTARY_ASSIGN(Compiled compiled, compile(text, imports));
  if (compiled.text == text) return compiled;
  auto printed = compile(compiled.text, imports);
  if (printed) return printed;
  return fail(printed.error().code,
              "the schema cannot be written as a .proto file: " + printed.error().message);
}

}  // namespace

Result<SchemaPtr> parse(std::string_view text, std::vector<Import> imports, bool is_stored) {
  auto compiled = compile_printed(text, imports);
  if (!compiled && is_stored && build(text, imports, {.as_proto2 = true, .drops_options = true}, true))
    compiled = build(text, imports, {.drops_options = true}, false);
  if (!compiled) return tl::unexpected(std::move(compiled).error());
  return std::make_shared<const ProtobufSchema>(std::move(*compiled), std::move(imports));
}

}  // namespace tributary::schema::protobuf
