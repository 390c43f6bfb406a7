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

class Source {
 public:
  // Reads a .proto file, or a FileDescriptorProto in base64.
  Status read(std::string_view text);
  Status copy(const File& file);

  const pb::RepeatedPtrField<std::string>& imported_paths() const { return file_.dependency(); }
  const OptionCost& option_cost() const { return option_cost_; }
  // The pool must have the imported files.
  Result<const File*> build(const std::string& path, pb::DescriptorPool& pool);

 private:
  Status read_text(std::string_view text);
  Status read_descriptor(const std::string& bytes);

  pb::FileDescriptorProto file_;
  pb::compiler::SourceLocationTable places_;
  OptionCost option_cost_;
};

}  // namespace tributary::schema::protobuf
