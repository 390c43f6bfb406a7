#include "tributary/control/scram_users.h"

#include "image/kept_records.h"
#include "tributary/control/metadata_version.h"

namespace tributary::control {

std::optional<ScramRecord> find_scram_user(const Image& image, int8_t mechanism, std::string_view name) {
  return find_kept<ScramRecord>(image, scram_key(mechanism, name));
}

std::optional<ScramRecord> scram_user_near(const Image& image, int8_t mechanism, std::string_view name) {
  const KeptKey first = scram_key(mechanism, "");
  for (const KeptKey& from : {scram_key(mechanism, name), first}) {
    const auto at = image.kept_records().lower_bound(from);
    if (at != image.kept_records().end() && at->first.type == first.type &&
        at->first.identity.starts_with(first.identity))
      return find_kept<ScramRecord>(image, at->first);
  }
  return std::nullopt;
}

Status add_founding_user(std::vector<std::string>& records, const ScramRecord& user) {
  using wire::metadata::FeatureLevelRecord;
  for (const std::string& value : records) {
    TRIBUTARY_ASSIGN(const RecordFrame frame, parse_frame(as_bytes(value)));
    if (frame.type == ScramRecord::kType) {
      TRIBUTARY_ASSIGN(const auto other, decode_record<ScramRecord>(frame));
      if (other.name == user.name && other.mechanism == user.mechanism) return {};
    } else if (frame.type == FeatureLevelRecord::kType) {
      TRIBUTARY_ASSIGN(const auto level, decode_record<FeatureLevelRecord>(frame));
      if (level.name == kMetadataVersionFeature && level.feature_level < kScramMetadataVersion)
        return fail(Errc::kUnsupported,
                    "SCRAM users need a directory that is formatted for 3.5-IV2 or later");
    }
  }
  records.emplace_back(as_text(encode_record(user)));
  return {};
}

}  // namespace tributary::control
