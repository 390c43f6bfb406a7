#include "sim/quorum/digest.h"

namespace tributary::sim {
namespace {

constexpr int kPaddings = 12;  // so that a snapshot has several chunks

uint64_t mix(uint64_t digest, uint64_t value) {
  digest ^= value + 0x9e3779b97f4a7c15ULL + (digest << 6) + (digest >> 2);
  return digest * 0xff51afd7ed558ccdULL;
}

}  // namespace

Status QuorumDigest::write_snapshot(const std::function<Status(ByteView)>& take) const {
  const std::string state = std::to_string(digest_);
  for (int i = 0; i < kPaddings; ++i) TRIBUTARY_TRY(take(as_bytes(state)));
  return {};
}

Status QuorumDigest::on_snapshot(const quorum::SnapshotContent& snapshot) {
  digest_ = std::stoull(std::string(as_text(snapshot.values.front())));
  return {};
}

Status QuorumDigest::on_commit(const quorum::CommittedBatch& batch) {
  digest_ =
      mix(mix(digest_, static_cast<uint64_t>(batch.base_offset)), static_cast<uint64_t>(raw(batch.epoch)));
  for (const ByteView value : batch.values) {
    for (const uint8_t byte : value) digest_ = mix(digest_, byte);
  }
  return {};
}

}  // namespace tributary::sim
