// A request to the share coordinators of another broker: commands with the same verb and the same group.
#pragma once
#include "coordinators/batch_sender.h"
#include "tributary/share/state.h"

namespace tributary::broker {

class StateRequest final : public Batch {
 public:
  static BatchSender::Protocol protocol_of(share::Verb verb, std::chrono::milliseconds write_timeout);

  bool add(const share::Command& command, share::Done& done);
  void run_here(Shard& shard) override;
  void encode(wire::Writer& out, int16_t version) const override;
  Status take(Result<ByteView>& response, int16_t version, int32_t correlation) override;
  void fail(wire::ErrorCode error) override;

 private:
  // Kafka answers only once for each partition, so its commands become one.
  struct Item {
    share::State state;
    std::vector<share::Done> waiting;
  };
  bool join(Item& item, const share::State& state) const;
  void answer(const Uuid& topic, int32_t partition, share::Outcome outcome);

  share::Verb verb_{};
  std::string group_;
  std::map<std::pair<Uuid, int32_t>, Item> items_;
};

}  // namespace tributary::broker
