// A node's part as a follower: its fetches and what they ask for, as replica_fetcher.cc does it.
#include <fmt/format.h>

#include "sim/replication/node.h"

namespace tributary::sim {

using replica::FetchAction;
using replica::Fetcher;
using replica::Partition;
using wire::ErrorCode;
using Kind = FetchAction::Kind;

Fetcher& ReplicationRun::Node::fetcher_of(NodeId leader) {
  auto& fetcher = fetchers_[leader];
  if (!fetcher) {
    replica::FetcherOptions options;
    options.self = id_;
    options.backoff_ms = 10;
    fetcher = std::make_unique<Fetcher>(options);
  }
  return *fetcher;
}

void ReplicationRun::Node::pump_later(NodeId leader) {
  later(static_cast<int64_t>(run_.random_.below(2)), [this, leader] { pump(leader); });
}

void ReplicationRun::Node::pump(NodeId leader) {
  if (asked_.contains(leader)) return;
  Fetcher& fetcher = fetcher_of(leader);
  fetcher.set_broker_epoch(broker_epoch_);
  for (const auto& task : fetcher.due(now_ms())) act(leader, task);
  if (const auto request = fetcher.next(now_ms())) return ask(leader, *request);
  if (fetcher.wake_time() < INT64_MAX)
    later(std::max<int64_t>(fetcher.wake_time() - now_ms(), 1), [this, leader] { pump(leader); });
}

// A request may be heard long after who asked has given up, or has ended; an answer that comes so late is
// dropped with its connection.
void ReplicationRun::Node::ask(NodeId leader, const wire::FetchRequest& request) {
  const uint64_t question = ++lookups_;
  asked_[leader] = question;
  if (run_.trace_ > 1) trace_request(leader, request);
  later(run_.profile_.fetch_timeout_ms, [this, leader, question] { take(leader, question, nullptr); });
  Node& there = run_.node(leader);
  if (run_.lost(id_, leader) || !there.up()) return;
  run_.to_node(there, run_.message_latency(),
               [this, &there, leader, request, question, theirs = there.incarnation(), mine = incarnation_] {
                 if (!there.up() || there.incarnation() != theirs) return;
                 there.serve(request, [this, leader, question, mine](const Answer& answer) {
                   if (run_.lost(leader, id_)) return;
                   run_.to_node(*this, run_.message_latency(), [this, leader, question, mine, answer] {
                     if (up_ && incarnation_ == mine) take(leader, question, answer.get());
                   });
                 });
               });
}

void ReplicationRun::Node::trace_request(NodeId leader, const wire::FetchRequest& request) const {
  std::string what = fmt::format("node {} asks {} in session {} ({})", raw(id_), raw(leader),
                                 request.session_id, request.session_epoch);
  for (const auto& topic : request.topics)
    what += fmt::format(", partition {} from {} in epoch {}", index_of(topic.topic_id),
                        topic.partitions.front().fetch_offset, topic.partitions.front().current_leader_epoch);
  for (const auto& topic : request.forgotten_topics_data)
    what += fmt::format(", not partition {}", index_of(topic.topic_id));
  run_.trace(what);
}

void ReplicationRun::Node::take(NodeId leader, uint64_t question, const wire::FetchResponse* response) {
  const auto under_way = asked_.find(leader);
  if (under_way == asked_.end() || under_way->second != question) {
    if (response != nullptr) run_.seen(Seen::kLateAnswers);
    return;
  }
  asked_.erase(under_way);
  Fetcher& fetcher = fetcher_of(leader);
  pump_later(leader);
  if (response == nullptr) {
    run_.seen(Seen::kFetchTimeouts);
    return fetcher.on_failure(now_ms());
  }
  for (const auto& topic : response->responses)
    note_answer(leader, index_of(topic.topic_id), topic.partitions.front());
  const auto tasks = fetcher.on_answer(*response, now_ms());
  for (const auto& topic : response->responses) {
    Partition* partition = find(index_of(topic.topic_id));
    if (partition != nullptr && partition->leader() == leader)
      partition->on_followed(topic.partitions.front().records->size());
  }
  for (const auto& task : tasks) act(leader, task);
}

void ReplicationRun::Node::note_answer(NodeId leader, size_t at,
                                       const wire::FetchResponse::PartitionData& answer) {
  if (run_.trace_ > 1)
    run_.trace(fmt::format("node {} hears from {}: partition {}, {}, {} bytes, high watermark {}", raw(id_),
                           raw(leader), at, wire::error_name(answer.error_code), answer.records->size(),
                           answer.high_watermark));
  for (ByteView rest = *answer.records; partitions_[at] && !rest.empty();) {
    const auto batch = wire::BatchView::parse(rest);
    if (!batch) return;
    if (batch->leader_epoch() > partitions_[at]->leader_epoch()) return run_.seen(Seen::kNewerBatches);
    rest = rest.subspan(batch->size());
  }
}

void ReplicationRun::Node::resume_if(NodeId leader, size_t at, LeaderEpoch epoch, bool done) {
  if (!partitions_[at] || partitions_[at]->leader_epoch() != epoch) return;
  const Key key{partitions_[at]->topic_id(), 0};
  done ? fetcher_of(leader).resume(key) : fetcher_of(leader).back_off(key, now_ms());
  pump_later(leader);
}

void ReplicationRun::Node::act(NodeId leader, const Fetcher::Task& task) {
  const size_t at = index_of(task.key.topic_id);
  if (!partitions_[at]) return;
  const LeaderEpoch epoch = partitions_[at]->leader_epoch();
  switch (task.action.kind) {
    case Kind::kSync:
      partitions_[at]->when_synced(task.action.offset, [this, leader, at, epoch](const Status& synced) {
        resume_if(leader, at, epoch, synced.has_value());
      });
      return sync_if_due(at);
    case Kind::kTruncate:
    case Kind::kStartAt:
      return announce_truncation(leader, at, task.action);
    case Kind::kAskOffsets:
      return ask_offsets(leader, at, epoch, -1);
    default:
      return;
  }
}

// Where the leader's log begins, then where it ends.
void ReplicationRun::Node::ask_offsets(NodeId leader, size_t at, LeaderEpoch epoch, Offset start) {
  Node& there = run_.node(leader);
  const auto give_up = [this, leader, at, epoch] { resume_if(leader, at, epoch, false); };
  if (run_.lost(id_, leader) || !there.up()) return later(run_.profile_.fetch_timeout_ms, give_up);
  run_.to_node(there, run_.message_latency(), [this, &there, leader, at, epoch, start, mine = incarnation_] {
    const Partition* led = there.up() ? there.find(at) : nullptr;
    const bool leads = led != nullptr && led->is_leader() && led->check_epoch(raw(epoch)) == ErrorCode::kNone;
    const Offset answer = !leads ? -1 : start < 0 ? led->log().start_offset() : led->log().end_offset();
    run_.to_node(*this, run_.message_latency(), [this, leader, at, epoch, start, answer, mine] {
      if (up_ && incarnation_ == mine) take_offset(leader, at, epoch, start, answer);
    });
  });
}

void ReplicationRun::Node::take_offset(NodeId leader, size_t at, LeaderEpoch epoch, Offset start,
                                       Offset answer) {
  if (!partitions_[at] || partitions_[at]->leader_epoch() != epoch) return;
  if (answer < 0) return resume_if(leader, at, epoch, false);
  if (start < 0) return ask_offsets(leader, at, epoch, answer);
  const FetchAction next = partitions_[at]->follower()->on_leader_offsets(start, answer);
  if (next.kind == Kind::kFetch) return resume_if(leader, at, epoch, false);
  act(leader, {{partitions_[at]->topic_id(), 0}, next});
}

void ReplicationRun::Node::announce_truncation(NodeId leader, size_t at, const FetchAction& action) {
  partitions_[at]->log().announce_truncation(action.offset);
  checkpoint([this, leader, at, action, epoch = partitions_[at]->leader_epoch()](bool written) {
    if (!partitions_[at] || partitions_[at]->leader_epoch() != epoch) return;
    if (written) return truncate(leader, at, action);
    partitions_[at]->log().call_off_cut();
    resume_if(leader, at, epoch, false);
  });
}

void ReplicationRun::Node::truncate(NodeId leader, size_t at, const FetchAction& action) {
  Partition& partition = *partitions_[at];
  const LeaderEpoch epoch = partition.leader_epoch();
  const Offset before = partition.log().end_offset();
  const bool anew = action.kind == Kind::kStartAt;
  const Status done = partition.truncate(action);
  ++cuts_[at];
  if (!done) {
    run_.seen(Seen::kFailedCuts);
    run_.trace(fmt::format("node {}: partition {} cannot be cut: {}", raw(id_), at, done.error().message));
    if (disk_.is_broken()) return;  // the process has ended before its time off is over
    return resume_if(leader, at, epoch, false);
  }
  run_.trace(fmt::format("node {}: partition {} is cut from {} to {}: {}", raw(id_), at, before,
                         partition.log().end_offset(), action.why));
  run_.seen(anew ? Seen::kStartedAnew : Seen::kTruncations);
  run_.seen(Seen::kCutRecords,
            static_cast<uint64_t>(std::max<Offset>(before - partition.log().end_offset(), 0)));
  checkpoint([this, leader, at, epoch](bool written) { resume_if(leader, at, epoch, written); });
}

}  // namespace tributary::sim
