// Random schemas and records, with Protobuf's library as the judge.
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/util/json_util.h>

#include "protobuf/built_in.h"
#include "tributary/base/json.h"
#include "tributary/base/random.h"
#include "tributary/base/text.h"

namespace tributary::schema::protobuf {
namespace {

using Document = nlohmann::json;

std::string random_file(Random& random) {
  static const std::vector<std::string> kTypes = split(
      "int32 int64 uint32 uint64 sint32 sint64 fixed32 fixed64 sfixed32 sfixed64 bool string bytes float "
      "double E M0 "
      "M1 M2 google.protobuf.Timestamp google.protobuf.Duration google.protobuf.Int64Value",
      ' ');
  constexpr size_t kKeyTypes = 12;
  std::string text = "syntax = 'proto3'; package p; enum E { ZERO = 0; TWO = 2; MINUS = -1; }";
  for (const char* name : {"timestamp", "duration", "wrappers"})
    text += fmt::format("import 'google/protobuf/{}.proto';", name);
  for (int message = 0; message < 3; ++message) {
    text += fmt::format("message M{} {{", message);
    for (uint64_t i = 1, count = random.below(9); i <= count; ++i) {
      const auto field = [&](const std::string& type, uint64_t n) {
        return fmt::format("{} field_{} = {};", type, n, n + 100 * random.below(4));
      };
      const auto type = [&] { return kTypes[random.below(kTypes.size())]; };
      const std::string forms[] = {
          field(type(), i),
          field("optional " + type(), i),
          field("repeated " + type(), i),
          field(fmt::format("map<{}, {}>", kTypes[random.below(kKeyTypes)], type()), i),
          fmt::format("oneof o{} {{ {} {} }}", i, field(type(), i), field(type(), i + 10)),
          fmt::format("message N{} {{}}", i)};
      text += forms[random.below(std::size(forms))];
    }
    text += "}";
  }
  return text;
}

void fill(pb::Message& message, Random& random, int depth);

void add_value(pb::Message& message, const Field* field, Random& random, int depth) {
  const pb::Reflection& r = *message.GetReflection();
  const auto put = [&](auto set, auto add, auto value) {
    (r.*(field->is_repeated() ? add : set))(&message, field, value);
  };
  using R = pb::Reflection;
  const uint64_t bits = random.one_in(5) ? 0 : random.next() >> (random.one_in(2) ? 0 : random.below(64));
  const double fraction = random.one_in(20) ? -HUGE_VAL : static_cast<int16_t>(bits) / 4.0;
  switch (field->cpp_type()) {
    case Field::CPPTYPE_INT32:
      return put(&R::SetInt32, &R::AddInt32, static_cast<int32_t>(bits));
    case Field::CPPTYPE_INT64:
      return put(&R::SetInt64, &R::AddInt64, static_cast<int64_t>(bits));
    case Field::CPPTYPE_UINT32:
      return put(&R::SetUInt32, &R::AddUInt32, static_cast<uint32_t>(bits));
    case Field::CPPTYPE_UINT64:
      return put(&R::SetUInt64, &R::AddUInt64, bits);
    case Field::CPPTYPE_FLOAT:
      return put(&R::SetFloat, &R::AddFloat, static_cast<float>(fraction));
    case Field::CPPTYPE_DOUBLE:
      return put(&R::SetDouble, &R::AddDouble, fraction);
    case Field::CPPTYPE_BOOL:
      return put(&R::SetBool, &R::AddBool, bits % 2 == 1);
    case Field::CPPTYPE_ENUM:
      return put(&R::SetEnumValue, &R::AddEnumValue, static_cast<int>(bits % 4) - 1);
    case Field::CPPTYPE_STRING: {
      const std::string text = std::array{"", "a", "\"\n\\", "größe€"}[bits % 4];
      return field->is_repeated() ? r.AddString(&message, field, text) : r.SetString(&message, field, text);
    }
    case Field::CPPTYPE_MESSAGE:
      return fill(field->is_repeated() ? *r.AddMessage(&message, field) : *r.MutableMessage(&message, field),
                  random, depth + 1);
  }
}

void fill(pb::Message& message, Random& random, int depth) {
  const Message& type = *message.GetDescriptor();
  if (type.name() == "Timestamp" || type.name() == "Duration") {
    message.GetReflection()->SetInt64(&message, type.field(0),
                                      static_cast<int64_t>(random.below(1ULL << 33)));
    message.GetReflection()->SetInt32(&message, type.field(1),
                                      static_cast<int32_t>(random.below(1'000'000'000)));
    return;
  }
  for (int i = 0; i < type.field_count() && depth < 4; ++i)
    for (uint64_t left = random.below(3); left > 0; --left) add_value(message, type.field(i), random, depth);
}

// The library puts 64-bit numbers in quotes.
Document with_quoted_numbers(Document json) {
  if (json.is_number()) return json_text(json);
  if (json.is_structured())
    for (Document& part : json) part = with_quoted_numbers(part);
  return json;
}

class Judge {
 public:
  explicit Judge(const Schema& schema) : pool_(&built_in_files()) {
    pb::FileDescriptorProto file;
    file.ParseFromString(from_base64(schema.print(Form::kSerialized)).value());
    prototype_ = factory_.GetPrototype(pool_.BuildFile(file)->message_type(0));
  }

  std::string random_record(Random& random) const {
    const std::unique_ptr<pb::Message> message(prototype_->New());
    fill(*message, random, 0);
    return message->SerializeAsString();
  }

  std::string json_of(const std::string& bytes, bool as_ours) const {
    const std::unique_ptr<pb::Message> message(prototype_->New());
    EXPECT_TRUE(message->ParseFromString(bytes));
    pb::util::JsonPrintOptions options;
    options.always_print_primitive_fields = options.preserve_proto_field_names = as_ours;
    std::string json;
    EXPECT_TRUE(pb::util::MessageToJsonString(*message, &json, options).ok());
    return json;
  }

 private:
  pb::DescriptorPool pool_;
  pb::DynamicMessageFactory factory_;
  const pb::Message* prototype_;
};

Document our_json(const Schema& schema, const std::string& bytes) {
  std::string json;
  const Status status = schema.to_json(as_bytes('\0' + bytes), json);
  EXPECT_TRUE(status) << status.error().message;
  return read_json(json);
}

TEST(ProtobufProperties, RecordsDecodeAsInTheLibraryAndEncodeBack) {
  for (uint64_t seed = 0; seed < 300; ++seed) {
    Random random(seed);
    const SchemaPtr schema = parse(Type::kProtobuf, random_file(random), {}).value();
    SCOPED_TRACE(fmt::format("seed {}\n{}", seed, schema->print(Form::kPlain)));
    const Judge judge(*schema);
    for (int i = 0; i < 10; ++i) {
      // Two records in a row are one, in which the second is merged into the first.
      const std::string bytes = judge.random_record(random) + (i % 2 == 0 ? "" : judge.random_record(random));
      const Document ours = our_json(*schema, bytes);
      ASSERT_EQ(with_quoted_numbers(ours), with_quoted_numbers(read_json(judge.json_of(bytes, true))));
      for (const std::string& json : {json_text(ours), judge.json_of(bytes, false)}) {
        std::vector<uint8_t> data;
        ASSERT_TRUE(schema->from_json(json, "", data)) << json;
        ASSERT_EQ(our_json(*schema, std::string(as_text(data).substr(1))), ours);
      }
    }
  }
}

std::string damaged(std::string bytes, Random& random) {
  for (uint64_t left = random.below(3); left > 0 && !bytes.empty(); --left) {
    const char other =
        random.one_in(2) ? bytes[random.below(bytes.size())] : static_cast<char>(random.below(20));
    bytes.replace(random.below(bytes.size()), random.one_in(4) ? random.below(9) : 1, 1, other);
  }
  return bytes;
}

TEST(ProtobufProperties, WhatIsAcceptedPrintsTheSameAgainAndReadsItself) {
  for (uint64_t seed = 0; seed < 1500; ++seed) {
    SCOPED_TRACE(seed);
    Random random(seed);
    const std::string text = random_file(random);
    const SchemaPtr whole = parse(Type::kProtobuf, text, {}).value();
    const std::string descriptor = from_base64(whole->print(Form::kSerialized)).value();
    const auto schema = parse(
        Type::kProtobuf, seed % 2 == 0 ? damaged(text, random) : to_base64(damaged(descriptor, random)), {});
    if (!schema) continue;
    for (const Form form : {Form::kPlain, Form::kNormalized, Form::kSerialized})
      ASSERT_EQ(parse(Type::kProtobuf, (*schema)->print(form), {}).value()->print(form),
                (*schema)->print(form));
    ASSERT_TRUE(parse(Type::kProtobuf, (*schema)->print(Form::kNormalized), {})
                    .value()
                    ->why_cannot_read(**schema)
                    .value()
                    .empty());
    std::string json;
    if ((*schema)->to_json(as_bytes('\0' + damaged(Judge(*whole).random_record(random), random)), json))
      ASSERT_FALSE(read_json(json).is_discarded()) << json;
  }
}

}  // namespace
}  // namespace tributary::schema::protobuf
