// Asks shards something from another thread.
#pragma once
#include <future>

#include "shard/shard.h"
#include "tributary/base/countdown.h"

namespace tributary::broker {

// Runs `ask` on the shard, waits, and returns its result. The shard must run until then.
template <typename Ask>
auto ask_shard(Shard& shard, Ask ask) {
  std::promise<decltype(ask(shard))> answer;
  shard.post([&] { answer.set_value(ask(shard)); });
  return answer.get_future().get();
}

// Runs `ask` on each shard. Then `done` gets a vector of the results, on the control thread. Any thread.
template <typename Ask, typename Done>
void ask_shards(Node& node, const Ask& ask, Done done) {
  struct Round {
    std::vector<std::invoke_result_t<Ask, Shard&>> answers;  // each shard sets its own
    SharedCountdown left;
    Done done;
  };
  const std::shared_ptr<Round> round(new Round{{}, SharedCountdown(node.shards.size()), std::move(done)});
  round->answers.resize(node.shards.size());
  for (auto& shard : node.shards) {
    shard->post([round, ask, &shard = *shard] {
      round->answers[shard.index()] = ask(shard);
      if (round->left.finish_one()) net::post(shard.node().control, [round] { round->done(round->answers); });
    });
  }
}

}  // namespace tributary::broker
