// The names of Google's library that all files of this folder use.
#pragma once
#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>

#include "tributary/schema/schema.h"

namespace tributary::schema::protobuf {

namespace pb = google::protobuf;
using File = pb::FileDescriptor;
using Message = pb::Descriptor;
using Field = pb::FieldDescriptor;

inline tl::unexpected<Error> invalid(std::string why) { return fail(Errc::kInvalidArgument, std::move(why)); }

}  // namespace tributary::schema::protobuf
