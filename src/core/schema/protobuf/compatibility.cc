#include "protobuf/compatibility.h"

#include "protobuf/printer.h"

namespace tributary::schema::protobuf {
namespace {

constexpr size_t kMostReasons = 20;

// Types with the same result can read each other's values.
Field::Type family_of(Field::Type type) {
  switch (type) {
    case Field::TYPE_INT64:
    case Field::TYPE_UINT32:
    case Field::TYPE_UINT64:
    case Field::TYPE_BOOL:
    case Field::TYPE_ENUM:
      return Field::TYPE_INT32;
    case Field::TYPE_SINT64:
      return Field::TYPE_SINT32;
    case Field::TYPE_BYTES:
      return Field::TYPE_STRING;
    case Field::TYPE_SFIXED32:
      return Field::TYPE_FIXED32;
    case Field::TYPE_SFIXED64:
      return Field::TYPE_FIXED64;
    default:
      return type;
  }
}

// On the wire, a map is a repeated message with the key as field 1 and the value as field 2.
bool has_entries(const Field& field) {
  const Message* entry = field.message_type();
  if (entry == nullptr || !field.is_repeated() || entry->field_count() != 2) return false;
  const Field *key = entry->FindFieldByNumber(1), *value = entry->FindFieldByNumber(2);
  return key != nullptr && value != nullptr && !key->is_repeated() && !value->is_repeated();
}

// An imported message may move to another package.
std::string_view name_in_package(const Message& message) {
  const size_t package = message.file()->package().size();
  return std::string_view(message.full_name()).substr(package == 0 ? 0 : package + 1);
}

class FileComparison {
 public:
  std::vector<std::string> run(const File& reader, const File& writer) && {
    if (reader.package() != writer.package())
      return {fmt::format("package: the writer has '{}' and the reader has '{}'; the package cannot change",
                          writer.package(), reader.package())};
    for (int i = 0; i < writer.message_type_count(); ++i)
      match(reader.FindMessageTypeByName(writer.message_type(i)->name()), *writer.message_type(i));
    for (; !open_.empty(); open_.pop_front()) compare(*open_.front().first, *open_.front().second);
    return std::move(reasons_);
  }

 private:
  void refuse(std::string_view path, std::string_view rule) {
    if (reasons_.size() < kMostReasons) reasons_.push_back(fmt::format("{}: {}", path, rule));
  }

  void match(const Message* reader, const Message& writer) {
    if (reader == nullptr)
      return refuse(writer.full_name(), "the reader lacks this message; a message must stay");
    if (reader != &writer && seen_.emplace(reader, &writer).second) open_.emplace_back(reader, &writer);
  }

  void compare(const Message& reader, const Message& writer) {
    std::set<const Message*> implied;  // these come and go with their fields
    for (int i = 0; i < writer.field_count(); ++i) {
      const Field& written = *writer.field(i);
      if (written.is_map() || written.type() == Field::TYPE_GROUP) implied.insert(written.message_type());
      const Field* read = reader.FindFieldByNumber(written.number());
      if (read != nullptr) compare(*read, written);
      if (read == nullptr && written.is_required())
        refuse(written.full_name(), "the reader lacks this field; a required field must stay");
      check_stays_in_oneof(reader, read, written);
    }
    for (int i = 0; i < reader.field_count(); ++i) {
      const Field& read = *reader.field(i);
      const Field* written = writer.FindFieldByNumber(read.number());
      if (read.is_required() && (written == nullptr || !written->is_required()))
        refuse(read.full_name(), "the reader requires this field, but the writer may leave it out");
    }
    for (int i = 0; i < reader.real_oneof_decl_count(); ++i)
      check_joins_nothing(*reader.oneof_decl(i), writer);
    for (int i = 0; i < writer.nested_type_count(); ++i) {
      const Message& nested = *writer.nested_type(i);
      if (!implied.contains(&nested)) match(reader.FindNestedTypeByName(nested.name()), nested);
    }
  }

  void compare(const Field& read, const Field& written) {
    if (!reads_type(read, written))
      return refuse(read.full_name(), fmt::format("field {} is written as {}, which cannot be read as {}",
                                                  read.number(), type_text(written), type_text(read)));
    const std::string_view before = label_of(written), after = label_of(read);
    if (Field::IsTypePackable(read.type()) && !before.empty() && !after.empty() && before != after)
      refuse(read.full_name(),
             fmt::format("field {} is written as {} and read as {}; the label of a number cannot change",
                         read.number(), before, after));
  }

  bool reads_type(const Field& read, const Field& written) {
    if (family_of(read.type()) != family_of(written.type())) return false;
    const Message *reader = read.message_type(), *writer = written.message_type();
    if (reader == nullptr) return true;
    if (read.is_map() || written.is_map())
      return has_entries(read) && has_entries(written) &&
             reads_type(*reader->FindFieldByNumber(1), *writer->FindFieldByNumber(1)) &&
             reads_type(*reader->FindFieldByNumber(2), *writer->FindFieldByNumber(2));
    if (name_in_package(*reader) != name_in_package(*writer)) return false;
    match(reader, *writer);  // it may come from another version of an imported file
    return true;
  }

  void check_stays_in_oneof(const Message& reader, const Field* read, const Field& written) {
    const pb::OneofDescriptor* before = written.real_containing_oneof();
    const pb::OneofDescriptor* after = before != nullptr ? reader.FindOneofByName(before->name()) : nullptr;
    if (after != nullptr && (read == nullptr || read->containing_oneof() != after))
      refuse(written.full_name(),
             fmt::format("the reader's oneof '{}' lacks field {}; a oneof cannot lose a field", after->name(),
                         written.number()));
  }

  void check_joins_nothing(const pb::OneofDescriptor& oneof, const Message& writer) {
    const Field* first = nullptr;
    for (int i = 0; i < oneof.field_count(); ++i) {
      const Field* written = writer.FindFieldByNumber(oneof.field(i)->number());
      if (written == nullptr) continue;
      if (first == nullptr) {
        first = written;
      } else if (first->containing_oneof() == nullptr ||
                 first->containing_oneof() != written->containing_oneof()) {
        return refuse(
            oneof.full_name(),
            fmt::format("the writer may set both '{}' and '{}', but the reader's oneof keeps only one",
                        first->name(), written->name()));
      }
    }
  }

  std::deque<std::pair<const Message*, const Message*>> open_;
  std::set<std::pair<const Message*, const Message*>> seen_;
  std::vector<std::string> reasons_;
};

}  // namespace

std::vector<std::string> compare_files(const File& reader, const File& writer) {
  return FileComparison().run(reader, writer);
}

}  // namespace tributary::schema::protobuf
