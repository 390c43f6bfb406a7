#include "protobuf/printer.h"

#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/stubs/strutil.h>
#include <google/protobuf/text_format.h>

namespace tributary::schema::protobuf {
namespace {

template <typename Owner, typename Part>
std::vector<const Part*> parts_of(const Owner& owner, const Part* (Owner::*part)(int) const, int count) {
  std::vector<const Part*> parts(static_cast<size_t>(count));
  for (int i = 0; i < count; ++i) parts[i] = (owner.*part)(i);
  return parts;
}

std::string in_quotes(const std::string& text) { return '"' + pb::CEscape(text) + '"'; }

std::string default_text(const Field& field) {
  pb::FieldDescriptorProto declared;
  field.CopyTo(&declared);
  if (field.type() == Field::TYPE_BYTES) return '"' + declared.default_value() + '"';  // escaped already
  return field.type() == Field::TYPE_STRING ? in_quotes(declared.default_value()) : declared.default_value();
}

std::string range_text(int first, int last, int highest) {
  if (first == last) return std::to_string(first);
  return last == highest ? fmt::format("{} to max", first) : fmt::format("{} to {}", first, last);
}

class FilePrinter {
 public:
  FilePrinter(const File& file, Order order, bool declares_entries)
      : file_(file), order_(order), declares_entries_(declares_entries), scope_(file.package()) {
    values_.SetSingleLineMode(true);
    values_.SetHideUnknownFields(true);
    values_.SetUseShortRepeatedPrimitives(true);
  }

  std::string print() && {
    line(fmt::format("syntax = \"{}\";", File::SyntaxName(file_.syntax())));
    if (!file_.package().empty()) line(fmt::format("package {};", file_.package()));
    put_imports();
    put_options(file_.options());
    Nested nested = {parts_of(file_, &File::message_type, file_.message_type_count())};
    const auto extensions = parts_of(file_, &File::extension, file_.extension_count());
    find_implied(nested, extensions);
    put_due(nested);
    put_extensions(extensions, nested);
    put_rest(nested);
    for (int i = 0; i < file_.enum_type_count(); ++i) put_enum(*file_.enum_type(i));
    for (int i = 0; i < file_.service_count(); ++i) put_service(*file_.service(i));
    return std::move(out_);
  }

 private:
  // The messages of a scope. A map or a group implies one, which takes an index where its field stands.
  struct Nested {
    std::vector<const Message*> all;
    std::map<const Message*, const Field*> implied = {};
    size_t next = 0;  // in `all`
    int taken = 0;    // indexes
  };

  void line(std::string_view text) { out_.append(2 * depth_, ' ').append(text) += '\n'; }
  void open(std::string_view head) {
    if (depth_ == 0) out_ += '\n';
    line(fmt::format("{} {{", head));
    ++depth_;
  }
  void close() {
    --depth_;
    line("}");
  }

  template <typename Part, typename Key>
  void sort(std::vector<Part>& parts, Key key, size_t from = 0) const {
    if (order_ != Order::kSorted) return;
    std::sort(parts.begin() + from, parts.end(),
              [&](const Part& a, const Part& b) { return std::invoke(key, a) < std::invoke(key, b); });
  }

  void put_imports() {
    std::map<const File*, std::string_view> kinds;
    for (int i = 0; i < file_.public_dependency_count(); ++i) kinds[file_.public_dependency(i)] = "public ";
    for (int i = 0; i < file_.weak_dependency_count(); ++i) kinds[file_.weak_dependency(i)] = "weak ";
    auto imports = parts_of(file_, &File::dependency, file_.dependency_count());
    sort(imports, &File::name);
    if (order_ == Order::kByKind)
      std::ranges::stable_partition(imports, [&](const File* one) { return !kinds.contains(one); });
    if (!imports.empty()) out_ += '\n';
    for (const File* import : imports)
      line(fmt::format("import {}{};", kinds[import], in_quotes(import->name())));
  }

  // Clients look for Confluent's options by their text, so the name has no leading dot unless it needs one.
  std::string option_name(const Field& option) const {
    if (!option.is_extension()) return option.name();
    const std::string first = option.full_name().substr(0, option.full_name().find('.'));
    for (size_t end = scope_.size(); end > 0 && end != std::string::npos; end = scope_.rfind('.', end - 1)) {
      if (file_.pool()->FindFileContainingSymbol(fmt::format("{}.{}", scope_.substr(0, end), first)))
        return fmt::format("(.{})", option.full_name());
    }
    return fmt::format("({})", option.full_name());
  }

  // Custom options are unknown fields until they are read again with the file's pool.
  std::vector<std::string> options_of(const pb::Message& options) {
    std::vector<std::string> texts;
    const std::string bytes = options.SerializePartialAsString();
    if (bytes.empty()) return texts;
    const Message* type = file_.pool()->FindMessageTypeByName(options.GetDescriptor()->full_name());
    const std::unique_ptr<pb::Message> known(
        factory_.GetPrototype(type != nullptr ? type : options.GetDescriptor())->New());
    pb::io::CodedInputStream input(as_bytes(bytes).data(), static_cast<int>(bytes.size()));
    input.SetExtensionRegistry(file_.pool(), &factory_);
    known->MergePartialFromCodedStream(&input);
    std::vector<const Field*> fields;
    known->GetReflection()->ListFields(*known, &fields);
    for (const Field* field : fields) {
      const int count = field->is_repeated() ? known->GetReflection()->FieldSize(*known, field) : 1;
      const std::string name = option_name(*field);
      for (int i = 0; i < count; ++i) {
        std::string value;
        values_.PrintFieldValueToString(*known, field, field->is_repeated() ? i : -1, &value);
        texts.push_back(field->message_type() != nullptr ? fmt::format("{} = {{ {}}}", name, value)
                                                         : fmt::format("{} = {}", name, value));
      }
    }
    return texts;
  }

  void put_options(const pb::Message& options) {
    const std::vector<std::string> texts = options_of(options);
    if (depth_ == 0 && !texts.empty()) out_ += '\n';
    for (const std::string& text : texts) line(fmt::format("option {};", text));
  }

  static std::string in_brackets(const std::vector<std::string>& options) {
    return options.empty() ? "" : fmt::format(" [{}]", fmt::join(options, ", "));
  }

  void find_implied(Nested& nested, const std::vector<const Field*>& fields) const {
    for (const Field* field : fields) {
      if ((!field->is_map() || declares_entries_) && field->type() != Field::TYPE_GROUP) continue;
      const auto index = static_cast<size_t>(field->message_type()->index());
      if (index < nested.all.size() && nested.all[index] == field->message_type())
        nested.implied.emplace(field->message_type(), field);
    }
  }

  // Writes the messages whose index comes next.
  void put_due(Nested& nested) {
    for (; nested.next < nested.all.size(); ++nested.next) {
      const Message& message = *nested.all[nested.next];
      if (nested.implied.contains(&message)) continue;
      if (message.index() > nested.taken) return;
      ++nested.taken;
      put_message("message " + message.name(), message);
    }
  }
  void put_rest(Nested& nested) {
    nested.taken = static_cast<int>(nested.all.size());
    put_due(nested);
  }

  static bool implies(const Field* field, const Nested& nested) {
    const auto found = nested.implied.find(field->message_type());
    return found != nested.implied.end() && found->second == field;
  }

  void put_field(const Field& field, Nested& nested) {
    std::vector<std::string> options = options_of(field.options());
    if (field.json_name() != default_json_name(field.name()))
      options.insert(options.begin(), "json_name = " + in_quotes(field.json_name()));
    if (field.has_default_value()) options.insert(options.begin(), "default = " + default_text(field));
    const bool has_entry = field.is_map() && declares_entries_;
    const std::string_view label = has_entry ? "repeated" : label_of(field);
    const std::string type = has_entry ? '.' + field.message_type()->full_name() : type_text(field);
    const bool is_group = field.type() == Field::TYPE_GROUP;
    const std::string head = fmt::format(
        "{}{}{} {} = {}{}", label, label.empty() ? "" : " ", is_group ? "group" : type,
        is_group ? field.message_type()->name() : field.name(), field.number(), in_brackets(options));
    const bool is_implying = implies(&field, nested);
    if (is_implying) ++nested.taken;
    if (is_implying && is_group) return put_message(head, *field.message_type());
    line(head + ';');
  }

  void put_fields(std::vector<const Field*> fields, Nested& nested) {
    const bool is_by_kind = order_ == Order::kByKind;
    const auto is_implying = [&](const Field* field) {
      return implies(field, nested) && !(is_by_kind && field->is_map());
    };
    sort(fields, &Field::number);
    if (is_by_kind) std::ranges::stable_partition(fields, std::logical_not(), &Field::real_containing_oneof);
    std::set<const pb::OneofDescriptor*> written;
    for (const Field* field : fields) {
      const pb::OneofDescriptor* oneof = field->real_containing_oneof();
      if (oneof != nullptr && !written.insert(oneof).second) continue;
      auto members = oneof != nullptr ? parts_of(*oneof, &pb::OneofDescriptor::field, oneof->field_count())
                                      : std::vector{field};
      sort(members, &Field::number);
      if (std::ranges::any_of(members, is_implying)) put_due(nested);
      if (oneof != nullptr) {
        open("oneof " + oneof->name());
        put_options(oneof->options());
      }
      for (const Field* member : members) put_field(*member, nested);
      if (oneof != nullptr) close();
    }
  }

  void put_extensions(std::vector<const Field*> fields, Nested& nested) {
    sort(fields, [](const Field* f) { return std::pair(f->containing_type()->full_name(), f->number()); });
    for (const Field* field : fields) {
      put_due(nested);
      open("extend ." + field->containing_type()->full_name());
      put_field(*field, nested);
      close();
    }
  }

  // A message's ranges end behind their last number, and an enum's with it.
  template <typename Owner>
  void put_reserved(const Owner& owner, int beyond, int highest) {
    auto ranges = parts_of(owner, &Owner::reserved_range, owner.reserved_range_count());
    sort(ranges, &Owner::ReservedRange::start);
    std::vector<std::string> numbers(ranges.size()), names(static_cast<size_t>(owner.reserved_name_count()));
    for (size_t i = 0; i < numbers.size(); ++i)
      numbers[i] = range_text(ranges[i]->start, static_cast<int>(int64_t{ranges[i]->end} - beyond), highest);
    for (size_t i = 0; i < names.size(); ++i) names[i] = in_quotes(owner.reserved_name(static_cast<int>(i)));
    sort(names, std::identity());
    for (const auto* list : {&numbers, &names})
      if (!list->empty()) line(fmt::format("reserved {};", fmt::join(*list, ", ")));
  }

  void put_message(std::string_view head, const Message& message) {
    open(head);
    const std::string outer = std::exchange(scope_, message.full_name());
    put_options(message.options());
    const int highest = message.options().message_set_wire_format() ? INT32_MAX - 1 : Field::kMaxNumber;
    put_reserved(message, 1, highest);
    Nested nested = {parts_of(message, &Message::nested_type, message.nested_type_count())};
    const auto fields = parts_of(message, &Message::field, message.field_count());
    const auto extensions = parts_of(message, &Message::extension, message.extension_count());
    find_implied(nested, fields);
    find_implied(nested, extensions);
    put_fields(fields, nested);
    auto ranges = parts_of(message, &Message::extension_range, message.extension_range_count());
    sort(ranges, &Message::ExtensionRange::start);
    for (const Message::ExtensionRange* range : ranges)
      line(fmt::format("extensions {}{};", range_text(range->start, range->end - 1, highest),
                       range->options_ != nullptr ? in_brackets(options_of(*range->options_)) : ""));
    put_extensions(extensions, nested);
    put_rest(nested);
    for (int i = 0; i < message.enum_type_count(); ++i) put_enum(*message.enum_type(i));
    scope_ = outer;
    close();
  }

  void put_enum(const pb::EnumDescriptor& type) {
    open("enum " + type.name());
    put_options(type.options());
    put_reserved(type, 0, INT32_MAX);
    auto values = parts_of(type, &pb::EnumDescriptor::value, type.value_count());
    sort(values, [](const auto* value) { return std::pair(value->number(), value->index()); }, 1);
    for (const pb::EnumValueDescriptor* value : values)
      line(fmt::format("{} = {}{};", value->name(), value->number(),
                       in_brackets(options_of(value->options()))));
    close();
  }

  void put_service(const pb::ServiceDescriptor& service) {
    open("service " + service.name());
    put_options(service.options());
    for (int i = 0; i < service.method_count(); ++i) {
      const pb::MethodDescriptor& method = *service.method(i);
      open(fmt::format("rpc {}({}.{}) returns ({}.{})", method.name(),
                       method.client_streaming() ? "stream " : "", method.input_type()->full_name(),
                       method.server_streaming() ? "stream " : "", method.output_type()->full_name()));
      put_options(method.options());
      close();
    }
    close();
  }

  const File& file_;
  const Order order_;
  const bool declares_entries_;
  std::string scope_;  // the package or message in which names are looked up
  pb::DynamicMessageFactory factory_;
  pb::TextFormat::Printer values_;
  size_t depth_ = 0;
  std::string out_;
};

}  // namespace

std::string print_file(const File& file, Order order, bool declares_entries) {
  return FilePrinter(file, order, declares_entries).print();
}

std::string default_json_name(std::string_view name) {
  std::string json;
  for (size_t i = 0; i < name.size(); ++i) {
    if (name[i] == '_') continue;
    json += i > 0 && name[i - 1] == '_' ? static_cast<char>(std::toupper(name[i])) : name[i];
  }
  return json;
}

std::string type_text(const Field& field) {
  const auto plain = [](const Field& of) -> std::string {
    if (of.message_type() != nullptr) return '.' + of.message_type()->full_name();
    return of.enum_type() != nullptr ? '.' + of.enum_type()->full_name() : of.type_name();
  };
  if (!field.is_map()) return plain(field);
  const Message& entry = *field.message_type();
  return fmt::format("map<{}, {}>", plain(*entry.field(0)), plain(*entry.field(1)));
}

std::string_view label_of(const Field& field) {
  if (field.is_map()) return "";
  if (field.is_repeated()) return "repeated";
  if (field.is_required()) return "required";
  return field.has_optional_keyword() ? "optional" : "";
}

}  // namespace tributary::schema::protobuf
