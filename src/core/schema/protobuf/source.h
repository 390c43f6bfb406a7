// The declarations of one file, on their way into a pool. It refuses what would cost the library more time,
// stack or memory than the length of the text justifies.
#pragma once
#include <google/protobuf/compiler/parser.h>

#include "protobuf/library.h"

namespace tributary::schema::protobuf {

// The library reads the value of a custom option into messages, each with room for all fields of its type.
struct OptionCost {
  size_t messages = 0;  // at most, in the options of a file
  size_t most_fields = 0;
  bool has_extensions = false;  // else options have only the small built-in types
};

// How a file is changed before it is built, so that the library does not refuse what others accept.
struct Changes {
  bool renames = false;        // a field that differs from another only in case and underscores
  bool as_proto2 = false;      // which has fewer rules
  bool drops_options = false;  // those that do not decide how data is read
};

class Source {
 public:
  // Reads a .proto file, or a FileDescriptorProto in base64.
  Status read(std::string_view text);
  Status copy(const File& file);

  const pb::RepeatedPtrField<std::string>& imported_paths() const { return file_.dependency(); }
  const OptionCost& option_cost() const { return option_cost_; }
  // True for a descriptor, and for a text that declares the entry type of a map.
  bool declares_entries() const { return declares_entries_; }
  void change(const Changes& changes);
  // The pool must have the imported files.
  Result<const File*> build(const std::string& path, pb::DescriptorPool& pool);

 private:
  Status read_text(std::string_view text);
  Status read_descriptor(const std::string& bytes);

  pb::FileDescriptorProto file_;
  pb::compiler::SourceLocationTable places_;
  OptionCost option_cost_;
  bool declares_entries_ = false;
};

}  // namespace tributary::schema::protobuf
