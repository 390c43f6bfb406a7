#include "protobuf/message_indexes.h"

namespace tributary::schema::protobuf {
namespace {

bool is_map_entry(const Message& message) { return message.options().map_entry(); }

bool has_entry_before_message(const Message& message) {
  bool has_entry = false;
  for (int i = 0; i < message.nested_type_count(); ++i) {
    const Message& nested = *message.nested_type(i);
    if (!is_map_entry(nested) && (has_entry || has_entry_before_message(nested))) return true;
    has_entry |= is_map_entry(nested);
  }
  return false;
}

const Message* nested_at(const Message& message, int32_t index, Entries entries) {
  for (int i = 0; i < message.nested_type_count(); ++i) {
    const Message* nested = message.nested_type(i);
    if ((entries == Entries::kCounted || !is_map_entry(*nested)) && index-- == 0)
      return is_map_entry(*nested) ? nullptr : nested;
  }
  return nullptr;
}

}  // namespace

bool do_entries_matter(const File& file) {
  for (int i = 0; i < file.message_type_count(); ++i)
    if (has_entry_before_message(*file.message_type(i))) return true;
  return false;
}

const Message* message_at(const File& file, const std::vector<int32_t>& indexes, Entries entries) {
  const Message* message = indexes[0] < file.message_type_count() ? file.message_type(indexes[0]) : nullptr;
  for (size_t i = 1; i < indexes.size() && message != nullptr; ++i)
    message = nested_at(*message, indexes[i], entries);
  return message;
}

std::vector<int32_t> indexes_of(const Message& message, Entries entries) {
  const Message* outer = message.containing_type();
  if (outer == nullptr) return {message.index()};
  std::vector<int32_t> indexes = indexes_of(*outer, entries);
  int32_t& index = indexes.emplace_back(message.index());
  for (int i = 0; entries == Entries::kUncounted && i < message.index(); ++i)
    if (is_map_entry(*outer->nested_type(i))) --index;
  return indexes;
}

void move_entries_to_end(pb::RepeatedPtrField<pb::DescriptorProto>& messages) {
  std::vector<pb::DescriptorProto*> declared, entries;
  for (pb::DescriptorProto& message : messages)
    (message.options().map_entry() ? entries : declared).push_back(&message);
  std::copy(entries.begin(), entries.end(),
            std::copy(declared.begin(), declared.end(), messages.pointer_begin()));
  for (pb::DescriptorProto& message : messages) move_entries_to_end(*message.mutable_nested_type());
}

}  // namespace tributary::schema::protobuf
