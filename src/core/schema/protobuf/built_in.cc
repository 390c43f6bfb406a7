#include "protobuf/built_in.h"

#include <google/protobuf/any.pb.h>
#include <google/protobuf/api.pb.h>
#include <google/protobuf/duration.pb.h>
#include <google/protobuf/empty.pb.h>
#include <google/protobuf/field_mask.pb.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/text_format.h>
#include <google/protobuf/timestamp.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include "protobuf/source.h"
#include "tributary/base/assert.h"

namespace tributary::schema::protobuf {
namespace {

struct BuiltIn {
  std::string_view path;  // its folders are the package
  std::string_view text;
};

constexpr BuiltIn kBuiltIn[] = {
    {"google/type/calendar_period",
     R"(enum CalendarPeriod { CALENDAR_PERIOD_UNSPECIFIED = 0; DAY = 1; WEEK = 2;
       FORTNIGHT = 3; MONTH = 4; QUARTER = 5; HALF = 6; YEAR = 7; })"},
    {"google/type/color", R"(import "google/protobuf/wrappers.proto";
       message Color { float red = 1; float green = 2; float blue = 3; google.protobuf.FloatValue alpha = 4; })"},
    {"google/type/date", "message Date { int32 year = 1; int32 month = 2; int32 day = 3; }"},
    {"google/type/datetime", R"(import "google/protobuf/duration.proto";
       message DateTime { int32 year = 1; int32 month = 2; int32 day = 3; int32 hours = 4; int32 minutes = 5;
         int32 seconds = 6; int32 nanos = 7;
         oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; } }
       message TimeZone { string id = 1; string version = 2; })"},
    {"google/type/dayofweek", R"(enum DayOfWeek { DAY_OF_WEEK_UNSPECIFIED = 0; MONDAY = 1; TUESDAY = 2;
       WEDNESDAY = 3; THURSDAY = 4; FRIDAY = 5; SATURDAY = 6; SUNDAY = 7; })"},
    {"google/type/decimal", "message Decimal { string value = 1; }"},
    {"google/type/expr", R"(message Expr { string expression = 1; string title = 2; string description = 3;
       string location = 4; })"},
    {"google/type/fraction", "message Fraction { int64 numerator = 1; int64 denominator = 2; }"},
    {"google/type/interval", R"(import "google/protobuf/timestamp.proto";
       message Interval { google.protobuf.Timestamp start_time = 1; google.protobuf.Timestamp end_time = 2; })"},
    {"google/type/latlng", "message LatLng { double latitude = 1; double longitude = 2; }"},
    {"google/type/localized_text", "message LocalizedText { string text = 1; string language_code = 2; }"},
    {"google/type/money", "message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }"},
    {"google/type/month",
     R"(enum Month { MONTH_UNSPECIFIED = 0; JANUARY = 1; FEBRUARY = 2; MARCH = 3; APRIL = 4;
       MAY = 5; JUNE = 6; JULY = 7; AUGUST = 8; SEPTEMBER = 9; OCTOBER = 10; NOVEMBER = 11; DECEMBER = 12; })"},
    {"google/type/phone_number", R"(message PhoneNumber {
       message ShortCode { string region_code = 1; string number = 2; }
       oneof kind { string e164_number = 1; ShortCode short_code = 2; } string extension = 3; })"},
    {"google/type/postal_address", R"(message PostalAddress { int32 revision = 1; string region_code = 2;
       string language_code = 3; string postal_code = 4; string sorting_code = 5; string administrative_area = 6;
       string locality = 7; string sublocality = 8; repeated string address_lines = 9;
       repeated string recipients = 10; string organization = 11; })"},
    {"google/type/quaternion",
     "message Quaternion { double x = 1; double y = 2; double z = 3; double w = 4; }"},
    {"google/type/timeofday",
     "message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }"},
    {"confluent/meta", R"(import "google/protobuf/descriptor.proto";
       message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3;
         repeated Rule rules = 4; }
       message Rule { string name = 1; string doc = 2; string expr = 3; string sql = 4; }
       extend google.protobuf.FileOptions { Meta file_meta = 1088; }
       extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
       extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
       extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
       extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; })"},
    {"confluent/type/decimal", "message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }"},
    {"confluent/types/decimal", R"(import public "confluent/type/decimal.proto";)"},
    {"confluent/type/variant", "message Variant { bytes metadata = 1; bytes value = 2; }"},
};

// The standard options that are newer than the library, by the message that has them.
constexpr std::pair<std::string_view, const char*> kNewerOptions[] = {
    {"FieldOptions", R"(
       field { name: "debug_redact" number: 16 label: LABEL_OPTIONAL type: TYPE_BOOL }
       field { name: "retention" number: 17 label: LABEL_OPTIONAL type_name: "OptionRetention" }
       field { name: "targets" number: 19 label: LABEL_REPEATED type_name: "OptionTargetType" }
       enum_type { name: "OptionRetention" value { name: "RETENTION_UNKNOWN" number: 0 }
         value { name: "RETENTION_RUNTIME" number: 1 } value { name: "RETENTION_SOURCE" number: 2 } }
       enum_type { name: "OptionTargetType" value { name: "TARGET_TYPE_UNKNOWN" number: 0 }
         value { name: "TARGET_TYPE_FILE" number: 1 } value { name: "TARGET_TYPE_EXTENSION_RANGE" number: 2 }
         value { name: "TARGET_TYPE_MESSAGE" number: 3 } value { name: "TARGET_TYPE_FIELD" number: 4 }
         value { name: "TARGET_TYPE_ONEOF" number: 5 } value { name: "TARGET_TYPE_ENUM" number: 6 }
         value { name: "TARGET_TYPE_ENUM_ENTRY" number: 7 } value { name: "TARGET_TYPE_SERVICE" number: 8 }
         value { name: "TARGET_TYPE_METHOD" number: 9 } })"},
    {"MessageOptions", R"(
       field { name: "deprecated_legacy_json_field_conflicts" number: 11 label: LABEL_OPTIONAL type: TYPE_BOOL })"},
    {"EnumOptions", R"(
       field { name: "deprecated_legacy_json_field_conflicts" number: 6 label: LABEL_OPTIONAL type: TYPE_BOOL })"},
    {"EnumValueOptions", R"(field { name: "debug_redact" number: 3 label: LABEL_OPTIONAL type: TYPE_BOOL })"},
    {"ExtensionRangeOptions", R"(
       field { name: "declaration" number: 2 label: LABEL_REPEATED type_name: "Declaration" }
       field { name: "verification" number: 3 label: LABEL_OPTIONAL type_name: "VerificationState" }
       nested_type { name: "Declaration"
         field { name: "number" number: 1 label: LABEL_OPTIONAL type: TYPE_INT32 }
         field { name: "full_name" number: 2 label: LABEL_OPTIONAL type: TYPE_STRING }
         field { name: "type" number: 3 label: LABEL_OPTIONAL type: TYPE_STRING }
         field { name: "reserved" number: 5 label: LABEL_OPTIONAL type: TYPE_BOOL }
         field { name: "repeated" number: 6 label: LABEL_OPTIONAL type: TYPE_BOOL } }
       enum_type { name: "VerificationState" value { name: "DECLARATION" number: 0 }
         value { name: "UNVERIFIED" number: 1 } })"},
};

void add_newer_options(pb::FileDescriptorProto& file) {
  if (pb::FieldOptions::descriptor()->FindFieldByName("debug_redact") != nullptr) return;
  for (pb::DescriptorProto& message : *file.mutable_message_type()) {
    for (const auto& [name, text] : kNewerOptions) {
      const bool is_added = message.name() != name || pb::TextFormat::MergeFromString(text, &message);
      TRIBUTARY_ASSERT(is_added);
    }
  }
}

std::unique_ptr<pb::DescriptorPool> build_built_in_files() {
  pb::SetLogHandler(nullptr);
  auto pool = std::make_unique<pb::DescriptorPool>();
  // Each stands behind those that it imports.
  for (const Message* message :
       {pb::FileDescriptorProto::descriptor(), pb::Any::descriptor(), pb::SourceContext::descriptor(),
        pb::Type::descriptor(), pb::Api::descriptor(), pb::Duration::descriptor(), pb::Empty::descriptor(),
        pb::FieldMask::descriptor(), pb::Struct::descriptor(), pb::Timestamp::descriptor(),
        pb::BoolValue::descriptor()}) {
    pb::FileDescriptorProto file;
    message->file()->CopyTo(&file);
    add_newer_options(file);
    const File* built = pool->BuildFile(file);
    TRIBUTARY_ASSERT(built != nullptr);
  }
  for (const auto& [path, text] : kBuiltIn) {
    std::string package(path.substr(0, path.rfind('/')));
    std::ranges::replace(package, '/', '.');
    Source source;
    const bool is_built = source.read(fmt::format("syntax = 'proto3'; package {}; {}", package, text)) &&
                          source.build(fmt::format("{}.proto", path), *pool);
    TRIBUTARY_ASSERT(is_built);
  }
  return pool;
}

}  // namespace

const pb::DescriptorPool& built_in_files() {
  static const pb::DescriptorPool* const pool = build_built_in_files().release();  // outlives all schemas
  return *pool;
}

Message::WellKnownType well_known(const Message& message) {
  const Message::WellKnownType type = message.well_known_type();
  const bool is_special =
      type != Message::WELLKNOWNTYPE_UNSPECIFIED && message.file()->pool() == &built_in_files();
  return is_special ? type : Message::WELLKNOWNTYPE_UNSPECIFIED;
}

bool is_null_value(const pb::EnumDescriptor& type) { return type.full_name() == "google.protobuf.NullValue"; }

const Message* message_of_url(const pb::DescriptorPool& pool, std::string_view url) {
  return pool.FindMessageTypeByName(std::string(url.substr(url.rfind('/') + 1)));
}

}  // namespace tributary::schema::protobuf
