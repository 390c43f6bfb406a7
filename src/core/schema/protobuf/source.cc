#include "protobuf/source.h"

#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include "protobuf/printer.h"
#include "tributary/base/text.h"

namespace tributary::schema::protobuf {
namespace {

constexpr int kDeepestBrackets = 32;
constexpr int kMostPartsOfName = 100;
constexpr size_t kLongestFullName = 512;  // the library stores the full name of every field
constexpr size_t kMostRangeChecks =
    1 << 20;  // it compares each range with all ranges and fields of its message
constexpr size_t kLongestComplaint = 300;

constexpr std::string_view kNoEditions = "editions are not supported; use the syntax proto2 or proto3";

// Keeps the first of the library's complaints.
class Complaints : public pb::io::ErrorCollector, public pb::DescriptorPool::ErrorCollector {
 public:
  explicit Complaints(const pb::compiler::SourceLocationTable& places) : places_(places) {}

  void AddError(int line, int column, const std::string& message) override {
    if (first_.empty()) first_ = fmt::format("line {}, column {}: {}", line + 1, column + 1, message);
  }
  void AddError(const std::string&, const std::string& element, const pb::Message* declaration,
                ErrorLocation part, const std::string& message) override {
    if (!first_.empty()) return;
    int line = 0, column = 0;
    if (places_.Find(declaration, part, &line, &column)) return AddError(line, column, message);
    first_ = fmt::format("{}: {}", element, message);
  }

  bool empty() const { return first_.empty(); }
  tl::unexpected<Error> refusal() const {
    return invalid(printable(std::string(trim(first_, ". ").substr(0, kLongestComplaint))));
  }

 private:
  const pb::compiler::SourceLocationTable& places_;
  std::string first_;
};

Status check_tokens(std::string_view text, Complaints& complaints) {
  pb::io::ArrayInputStream stream(text.data(), static_cast<int>(text.size()));
  pb::io::Tokenizer tokens(&stream, &complaints);
  int depth = 0, dots = 0;
  for (bool is_first = true; tokens.Next() && complaints.empty(); is_first = false) {
    const pb::io::Tokenizer::Token& token = tokens.current();
    if (is_first && token.text == "edition") return invalid(std::string(kNoEditions));
    if (token.type != pb::io::Tokenizer::TYPE_SYMBOL) continue;
    const char symbol = token.text.front();
    if (symbol == '{' || symbol == '[' || symbol == '<') ++depth;
    if (symbol == '}' || symbol == ']' || symbol == '>') depth = std::max(0, depth - 1);
    if (symbol != '(' && symbol != ')') dots = symbol == '.' ? dots + 1 : 0;
    if (depth > kDeepestBrackets)
      return fail(Errc::kTooLarge, fmt::format("line {}: the schema has more than {} levels of brackets",
                                               token.line + 1, kDeepestBrackets));
    if (dots > kMostPartsOfName)
      return fail(Errc::kTooLarge,
                  fmt::format("line {}: a name has more than {} parts", token.line + 1, kMostPartsOfName));
  }
  if (!complaints.empty()) return complaints.refusal();
  return {};
}

// Walks through all declarations. Their depth is limited by the brackets, or by the library's reader.
class CostCheck {
 public:
  CostCheck(bool is_text, OptionCost& options) : is_text_(is_text), options_(options) {}

  Status check(const pb::Message& part, size_t scope) {
    const Message* type = part.GetDescriptor();
    note_options(part);
    if (type == pb::UninterpretedOption::descriptor())
      return is_text_ ? Status() : invalid("the descriptor has an option that no compiler has resolved");
    const pb::Reflection& reflection = *part.GetReflection();
    std::vector<const Field*> fields;
    reflection.ListFields(part, &fields);
    size_t ranges = 0, members = 0;
    for (const Field* field : fields) {
      if (field->name() == "name" || field->name() == "package")
        scope += reflection.GetString(part, field).size() + 1;
      if (field->is_repeated())
        (field->name().ends_with("_range") ? ranges : members) += reflection.FieldSize(part, field);
    }
    if (scope > kLongestFullName)
      return fail(Errc::kTooLarge, fmt::format("a full name has more than {} characters", kLongestFullName));
    range_checks_ += ranges * (ranges + members);
    if (range_checks_ > kMostRangeChecks)
      return fail(Errc::kTooLarge,
                  "the schema reserves too many numbers one by one; use ranges such as 1 to 9");
    for (const Field* field : fields) {
      if (field->message_type() == nullptr) continue;
      if (!field->is_repeated()) TRIBUTARY_TRY(check(reflection.GetMessage(part, field), scope));
      for (int i = 0; field->is_repeated() && i < reflection.FieldSize(part, field); ++i)
        TRIBUTARY_TRY(check(reflection.GetRepeatedMessage(part, field, i), scope));
    }
    return {};
  }

 private:
  void note_options(const pb::Message& part) {
    if (const auto* option = pb::DynamicCastToGenerated<pb::UninterpretedOption>(&part)) {
      const auto opens = [](char c) { return c == '{' || c == '<'; };
      options_.messages += option->name_size() + std::ranges::count_if(option->aggregate_value(), opens);
    } else if (const auto* message = pb::DynamicCastToGenerated<pb::DescriptorProto>(&part)) {
      options_.most_fields = std::max<size_t>(options_.most_fields, message->field_size());
    } else if (const auto* field = pb::DynamicCastToGenerated<pb::FieldDescriptorProto>(&part)) {
      options_.has_extensions |= field->has_extendee() && field->has_type_name();
    } else if (!is_text_ && part.GetDescriptor()->name().ends_with("Options")) {
      options_.messages += part.ByteSizeLong() / 2;
    }
  }

  const bool is_text_;
  OptionCost& options_;
  size_t range_checks_ = 0;
};

bool is_option(const pb::UninterpretedOption& option, std::string_view name) {
  return option.name_size() == 1 && !option.name(0).is_extension() && option.name(0).name_part() == name;
}

bool is_declared_entry(const pb::DescriptorProto& message) {
  return std::ranges::any_of(message.options().uninterpreted_option(),
                             [](const auto& one) { return is_option(one, "map_entry"); });
}

bool has_declared_entry(const pb::RepeatedPtrField<pb::DescriptorProto>& messages) {
  return std::ranges::any_of(messages, [](const pb::DescriptorProto& message) {
    return is_declared_entry(message) || has_declared_entry(message.nested_type());
  });
}

// The library demands LabelsEntry for the map `labels`, where Confluent's Java client writes labelsEntry.
void rename_entries(pb::DescriptorProto& message) {
  std::map<std::string, pb::DescriptorProto*, std::less<>> entries;
  for (pb::DescriptorProto& nested : *message.mutable_nested_type()) {
    if (nested.options().map_entry() || is_declared_entry(nested)) entries.emplace(nested.name(), &nested);
    rename_entries(nested);
  }
  for (pb::FieldDescriptorProto& field : *message.mutable_field()) {
    const size_t begin = field.type_name().rfind('.') + 1;
    const std::string scope = field.type_name().substr(0, begin);
    const auto entry = entries.find(field.type_name().substr(begin));
    if (entry == entries.end() || !(scope.empty() || ('.' + scope).ends_with('.' + message.name() + '.')))
      continue;
    entry->second->set_name(default_json_name('_' + field.name()) + "Entry");
    field.set_type_name(scope + entry->second->name());
    entries.erase(entry);
  }
}

// Newer compilers refuse only fields with the same name in JSON. Those keep their names, and so the refusal.
void rename_similar_fields(pb::DescriptorProto& message) {
  std::set<std::string> folded_names, json_names;
  for (pb::FieldDescriptorProto& field : *message.mutable_field()) {
    std::string folded = to_lower(field.name());
    std::erase(folded, '_');
    const bool is_distinct = json_names.insert(default_json_name(field.name())).second;
    if (!folded_names.insert(folded).second && is_distinct)
      field.set_name(fmt::format("{}_renamed_{}", field.name(), field.number()));
  }
}

void change_part(pb::Message& part, const Changes& changes) {
  if (auto* message = pb::DynamicCastToGenerated<pb::DescriptorProto>(&part); message && changes.renames)
    rename_similar_fields(*message);
  if (auto* field = pb::DynamicCastToGenerated<pb::FieldDescriptorProto>(&part); field && changes.as_proto2)
    field->clear_proto3_optional();
  const pb::Reflection& reflection = *part.GetReflection();
  std::vector<const Field*> fields;
  reflection.ListFields(part, &fields);
  for (const Field* field : fields) {
    if (field->message_type() == nullptr) continue;
    if (!field->is_repeated()) change_part(*reflection.MutableMessage(&part, field), changes);
    for (int i = field->is_repeated() ? reflection.FieldSize(part, field) : 0; i-- > 0;) {
      pb::Message& item = *reflection.MutableRepeatedMessage(&part, field, i);
      const auto* option = pb::DynamicCastToGenerated<pb::UninterpretedOption>(&item);
      if (option == nullptr) {
        change_part(item, changes);
      } else if (changes.drops_options && !is_option(*option, "packed") && !is_option(*option, "map_entry") &&
                 !is_option(*option, "allow_alias")) {
        reflection.SwapElements(&part, field, i, reflection.FieldSize(part, field) - 1);
        reflection.RemoveLast(&part, field);
      }
    }
  }
}

}  // namespace

// Every statement of a .proto file has a character that base64 lacks.
Status Source::read(std::string_view text) {
  if (trim(text).empty()) return invalid("the schema is empty");
  const std::optional<std::string> bytes = from_base64(trim(text));
  TRIBUTARY_TRY(bytes ? read_descriptor(*bytes) : read_text(text));
  declares_entries_ = bytes.has_value() || has_declared_entry(file_.message_type());
  for (pb::DescriptorProto& message : *file_.mutable_message_type()) rename_entries(message);
  file_.clear_name();
  file_.clear_source_code_info();
  return CostCheck(!bytes, option_cost_).check(file_, 0);
}

Status Source::copy(const File& file) {
  file.CopyTo(&file_);
  return CostCheck(false, option_cost_).check(file_, 0);
}

void Source::change(const Changes& changes) {
  if (changes.as_proto2) file_.clear_syntax();
  if (changes.renames || changes.as_proto2 || changes.drops_options) change_part(file_, changes);
}

Status Source::read_text(std::string_view text) {
  Complaints complaints(places_);
  TRIBUTARY_TRY(check_tokens(text, complaints));
  pb::io::ArrayInputStream stream(text.data(), static_cast<int>(text.size()));
  pb::io::Tokenizer tokens(&stream, &complaints);
  pb::compiler::Parser parser;
  parser.RecordErrorsTo(&complaints);
  parser.RecordSourceLocationsTo(&places_);
  if (!parser.Parse(&tokens, &file_)) return complaints.refusal();
  return {};
}

Status Source::read_descriptor(const std::string& bytes) {
  if (!file_.ParseFromString(bytes))
    return invalid("the schema is neither a .proto file nor a FileDescriptorProto in base64");
  if (file_.syntax() == "editions") return invalid(std::string(kNoEditions));
  return {};
}

Result<const File*> Source::build(const std::string& path, pb::DescriptorPool& pool) {
  file_.set_name(path);
  Complaints complaints(places_);
  const File* file = pool.BuildFileCollectingErrors(file_, &complaints);
  if (file == nullptr) return complaints.refusal();
  return file;
}

}  // namespace tributary::schema::protobuf
