// The declarations of one file, on their way into a pool. It refuses what would cost the library more time,
// stack or memory than the length of the text justifies.
#pragma once
#include <google/protobuf/compiler/parser.h>

#include "protobuf/library.h"

namespace tributary::schema::protobuf {

class Source {
 public:
  // Reads a .proto file, or a FileDescriptorProto in base64.
  Status read(std::string_view text);
  void copy(const File& file) { file.CopyTo(&file_); }

  const pb::RepeatedPtrField<std::string>& imported_paths() const { return file_.dependency(); }
  // The pool must have the imported files.
  Result<const File*> build(const std::string& path, pb::DescriptorPool& pool);

 private:
  Status read_text(std::string_view text);
  Status read_descriptor(const std::string& bytes);

  pb::FileDescriptorProto file_;
  pb::compiler::SourceLocationTable places_;
};

}  // namespace tributary::schema::protobuf
