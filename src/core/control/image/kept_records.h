// Reads the records that the image keeps in their stored form.
#pragma once
#include "image/record_codec.h"
#include "tributary/control/image.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {

KeptKey quota_key(const wire::metadata::ClientQuotaRecord& record);
KeptKey scram_key(int8_t mechanism, std::string_view user);
KeptKey controller_key(int32_t id);

// The result points into the image.
template <typename Record>
std::optional<Record> find_kept(const Image& image, const KeptKey& key) {
  const std::string* kept = image.kept_records().find(key);
  if (kept == nullptr) return std::nullopt;
  // This cannot fail, because the record was decoded before it was stored.
  return *decode_record<Record>(*parse_frame(as_bytes(*kept)));
}

template <typename Record, typename Visit>
void for_each_kept(const Image& image, Visit visit) {
  const KeptRecords& all = image.kept_records();
  for (auto at = all.lower_bound(KeptKey{Record::kType, ""});
       at != all.end() && at->first.type == Record::kType; ++at) {
    // This cannot fail, because the record was decoded before it was stored.
    if (const auto frame = parse_frame(as_bytes(at->second))) {
      if (const auto record = decode_record<Record>(*frame)) visit(*record);
    }
  }
}

}  // namespace tributary::control
