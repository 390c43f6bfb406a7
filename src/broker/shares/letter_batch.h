// A Produce request with dead letters, from a shard to the leader of their partition.
#pragma once
#include "coordinators/batch_sender.h"

namespace tributary::broker {

class LetterBatch final : public Batch {
 public:
  static constexpr int32_t kTimeoutMs = 10'000;
  static constexpr BatchSender::Protocol kProtocol{wire::ApiKey::kProduce, 9, 12, 2 * kTimeoutMs};

  struct Letters {
    std::string topic;
    int32_t partition = 0;
    std::vector<uint8_t> batch;
    std::function<void(wire::ErrorCode, const std::string& why)> done;
  };
  bool add(Letters& letters);
  void run_here(Shard& shard) override;
  void encode(wire::Writer& out, int16_t version) const override;
  Status take(Result<ByteView>& response, int16_t version, int32_t correlation) override;
  void fail(wire::ErrorCode error) override;

 private:
  std::optional<Letters> letters_;
};

}  // namespace tributary::broker
