// Finds the schemas that records name. Any thread.
#pragma once
#include "tributary/schema/framing.h"
#include "tributary/schema/schema.h"

namespace tributary::schema {

class Catalog {
 public:
  virtual ~Catalog() = default;
  // `subject` chooses among contexts that give one id to different schemas. It may be empty.
  //
  // kNotFound: there is no such schema. kInvalidArgument: it cannot be parsed, or the id is ambiguous. Every
  // other code means that the catalog cannot tell now.
  virtual Result<SchemaPtr> find(const SchemaName& name, std::string_view subject) = 0;
  // Returns the latest version of a subject, and fails like find(). Not every catalog knows subjects.
  virtual Result<SchemaPtr> latest(std::string_view /*subject*/) { return fail(Errc::kNotFound, ""); }
};

// False if another attempt may find the schema.
inline bool is_verdict(const Error& error) {
  return error.code == Errc::kNotFound || error.code == Errc::kInvalidArgument;
}

}  // namespace tributary::schema
