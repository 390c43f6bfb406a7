#include "metrics.h"
#include "api/api_table.h"
#include "api/services.h"
#include "groups/group_lag.h"
#include "partitions/stable_offsets.h"

#include <future>

#include "api/fetch_session.h"
#include "archive/archive_status.h"
#include "archive/shard_archive.h"
#include "cluster/cluster_member.h"
#include "controller/quorum_node.h"
#include "groups/group_metrics.h"
#include "links/link_report.h"
#include "partitions/bounded_file_system.h"
#include "partitions/directory_cordons.h"
#include "partitions/log_cleaner.h"
#include "partitions/log_dir_failures.h"
#include "partitions/log_scrubber.h"
#include "partitions/partition_manager.h"
#include "partitions/replica_moves.h"
#include "replication/shard_replicas.h"
#include "shard/health_report.h"
#include "shard/shard.h"
#include "transactions/shard_transactions.h"
#include "tributary/admin/prometheus.h"
#include "tributary/base/node_ids.h"
#include "tributary/control/racks.h"

namespace tributary::broker {
namespace {

struct PartitionNumbers {
  storage::TopicPartition name;
  uint64_t bytes_in, messages_in, bytes_out, size, segments;
  Offset log_start, log_end, high_watermark;
  size_t producers;
};

// The numbers of the partitions that one shard leads, or that all shards of this broker lead.
struct ReplicaNumbers {
  size_t leaders = 0, under_replicated = 0, under_min_isr = 0, at_min_isr = 0;

  void add(const replica::Partition& partition) {
    const replica::InSyncReplicas* in_sync = partition.in_sync();
    if (in_sync == nullptr) return;
    const int min_isr = partition.log().config().min_insync_replicas;
    ++leaders;
    under_replicated += in_sync->isr().size() < in_sync->state().replicas.size();
    under_min_isr += in_sync->is_under_min(min_isr);
    at_min_isr += in_sync->isr().size() == in_sync->effective_min(min_isr);
  }
  void add(const ReplicaNumbers& other) {
    leaders += other.leaders;
    under_replicated += other.under_replicated;
    under_min_isr += other.under_min_isr;
    at_min_isr += other.at_min_isr;
  }
};

// Kafka's brokerstate values.
int state_number(BrokerState state) {
  switch (state) {
    case BrokerState::kStarting:
      return 1;
    case BrokerState::kRecovering:
      return 2;
    case BrokerState::kServing:
      return 3;
    case BrokerState::kStopping:
      return 6;
    case BrokerState::kStopped:
      return 7;
  }
  return 0;
}

// The numbers that only the shards' own threads may read. The image is null if no shard has answered.
struct ShardNumbers {
  std::vector<PartitionNumbers> partitions;
  control::ImagePtr image;
  ReplicaNumbers replicas;
  int64_t max_lag = 0;
  std::vector<ArchiveLag> archive = {};
};

ShardNumbers ask_shards(Services& services) {
  std::vector<std::future<ShardNumbers>> answers;
  for (auto& shard : services.node.shards) {
    auto answer = std::make_shared<std::promise<ShardNumbers>>();
    answers.push_back(answer->get_future());
    shard->post([&shard = *shard, answer] {
      ShardNumbers mine{{}, shard.image(), {}, shard.replicas().max_lag(), shard.archive().lags()};
      mine.partitions.reserve(shard.partition_count());
      shard.for_each_partition([&](replica::Partition& partition) {
        const storage::Log& log = partition.log();
        auto& counters = partition.counters();
        mine.replicas.add(partition);
        mine.partitions.push_back({log.name(), counters.bytes_in.value(), counters.messages_in.value(),
                                   counters.bytes_out.value(), log.size_bytes(), log.segment_count(),
                                   log.start_offset(), log.end_offset(), partition.high_watermark(),
                                   log.producer_count()});
      });
      answer->set_value(std::move(mine));
    });
  }
  ShardNumbers all;
  for (auto& answer : answers) {
    if (answer.wait_for(std::chrono::seconds(1)) != std::future_status::ready)
      continue;  // /healthz reports this
    auto part = answer.get();
    std::move(part.partitions.begin(), part.partitions.end(), std::back_inserter(all.partitions));
    all.image = std::move(part.image);
    all.replicas.add(part.replicas);
    all.max_lag = std::max(all.max_lag, part.max_lag);
    std::ranges::move(part.archive, std::back_inserter(all.archive));
  }
  return all;
}

LinksReport links_of(Services& services) {
  auto answer = std::make_shared<std::promise<LinksReport>>();
  auto report = answer->get_future();
  ask_links(services.links, [answer](const LinksReport& links) { answer->set_value(links); });
  return report.wait_for(std::chrono::seconds(1)) == std::future_status::ready ? report.get() : LinksReport{};
}

void show_requests(MetricSink& sink, const Services& services) {
  for (const Api& api : api_table().rows()) {
    uint64_t requests = 0, errors = 0;
    Histogram total;
    for (const auto& shard : services.node.shards) {
      const ApiProbe& probe = shard->probe().apis[api.index];
      requests += probe.requests.value();
      errors += probe.errors.value();
      probe.total_us.merge_into(total);
    }
    if (requests == 0) continue;
    const Labels labels = {{"request", wire::api_name(api.key)}};
    sink.counter("kafka_network_requestmetrics_requests_total", "Requests by API.", labels,
                 static_cast<double>(requests));
    sink.counter("kafka_network_requestmetrics_errors_total", "Requests that returned an error.", labels,
                 static_cast<double>(errors));
    sink.histogram("kafka_network_requestmetrics_totaltimems",
                   "Time from receiving a request to sending its response, milliseconds.", labels, total,
                   1e-3);
  }
}

template <typename Read>
double sum(const Services& services, Read read) {
  double total = 0;
  for (const auto& shard : services.node.shards) total += static_cast<double>(read(*shard));
  return total;
}

void show_network(MetricSink& sink, const Services& services) {
  for (const auto& shard : services.node.shards) {
    const std::string processor = std::to_string(shard->index());
    sink.gauge("kafka_server_socket_server_metrics_connection_count", "Open client connections.",
               {{"networkProcessor", processor}},
               static_cast<double>(shard->net_probe().connections.value()));
    sink.counter("kafka_server_socket_server_metrics_connection_creation_total", "Connections accepted.",
                 {{"networkProcessor", processor}},
                 static_cast<double>(shard->net_probe().connections_accepted.value()));
  }
  const auto count = [&](std::string_view name, std::string_view help, auto read) {
    sink.counter(name, help, {}, sum(services, read));
  };
  count("tributary_network_received_bytes_total", "Bytes read from clients.",
        [](Shard& shard) { return shard.net_probe().bytes_received.value(); });
  count("tributary_network_sent_bytes_total", "Bytes sent to clients.",
        [](Shard& shard) { return shard.net_probe().bytes_sent.value(); });
  count("tributary_network_sendfile_bytes_total", "Bytes sent from log files without copying them.",
        [](Shard& shard) { return shard.net_probe().sendfile_bytes.value(); });
  count("tributary_network_sendfile_readahead_bytes_total",
        "Bytes read from the disk again because they had left the page cache before they were sent.",
        [](Shard& shard) { return shard.net_probe().readahead_bytes.value(); });
  count("tributary_network_sendfile_stalls_total",
        "Calls of sendfile that took more than 10 ms, so that the thread waited for the disk.",
        [](Shard& shard) { return shard.net_probe().sendfile_stalls.value(); });
  count("tributary_network_rejected_connections_total",
        "Connections closed because the client did not send a valid Kafka request.",
        [](Shard& shard) { return shard.net_probe().rejected_frames.value(); });
  count("tributary_network_refused_connections_total",
        "Connections refused because max.connections or max.connections.per.ip was reached.",
        [](Shard& shard) { return shard.net_probe().connections_refused.value(); });
  count("tributary_network_malformed_requests_total", "Requests whose body could not be decoded.",
        [](Shard& shard) { return shard.probe().malformed_requests.value(); });
  count("tributary_network_unserved_requests_total",
        "Connections closed because the broker does not support the requested API or version.",
        [](Shard& shard) { return shard.probe().unserved_requests.value(); });
  count("tributary_network_idle_closed_total",
        "Connections closed because they were idle for connections.max.idle.ms.",
        [](Shard& shard) { return shard.net_probe().idle_closed.value(); });
  sink.gauge("tributary_network_active_threads",
             "Network threads that are running shards. The other threads sleep until the load increases.", {},
             static_cast<double>(services.node.shard_threads->active()));
  sink.counter("tributary_network_shard_moves_total",
               "Number of times that a shard has moved to another thread.", {},
               static_cast<double>(services.node.shard_threads->moves()));
  sink.gauge("tributary_delay_seconds",
             "Longest recent delay of a thread or of a controller's response, capped at 1 second. Timeouts "
             "between nodes are extended by eight times this value.",
             {}, std::chrono::duration<double>(services.node.delays.worst()).count());
  sink.gauge("tributary_request_memory_bytes", "Memory held by requests in progress.", {},
             static_cast<double>(services.node.network.request_memory.used()));
  sink.gauge("tributary_request_memory_limit_bytes", "Limit on the memory held by requests in progress.", {},
             static_cast<double>(services.node.network.request_memory.limit()));
  sink.gauge("tributary_incoming_memory_bytes",
             "Memory held by requests that are partly received or are waiting for the previous request.", {},
             static_cast<double>(services.node.network.partial_frame_memory.used()));
  sink.gauge("tributary_answer_memory_bytes", "Memory held by responses that have not been sent yet.", {},
             static_cast<double>(services.node.network.response_memory.used()));
}

void show_storage(MetricSink& sink, const Services& services) {
  const auto count = [&](std::string_view name, std::string_view help, auto read) {
    sink.counter(name, help, {}, sum(services, [&](Shard& shard) { return read(shard.probe().log); }));
  };
  count("tributary_log_corrupt_batches_total", "Batches whose checksum did not match when read.",
        [](const storage::LogProbe& p) { return p.corrupt_batches.value(); });
  count("tributary_log_write_failures_total",
        "Appends that failed because the file system returned an error.",
        [](const storage::LogProbe& p) { return p.write_failures.value(); });
  count("tributary_log_truncated_bytes_total", "Bytes that log recovery truncated.",
        [](const storage::LogProbe& p) { return p.truncated_bytes.value(); });
  count("tributary_log_evicted_producers_total",
        "Producers whose state was dropped because the partition had too many.",
        [](const storage::LogProbe& p) { return p.evicted_producers.value(); });
  sink.counter("tributary_fetch_cold_reads_total",
               "Fetches that had to read from disk because the data was not in the page cache.", {},
               sum(services, [](Shard& shard) { return shard.probe().cold_reads.value(); }));
  const FilterProbe& filters = services.apis.fetch_sessions->filters();
  sink.counter("tributary_fetch_filter_scanned_bytes_total",
               "Bytes that this broker read to evaluate the filters of other clusters' links.", {},
               static_cast<double>(filters.scanned_bytes.value()));
  sink.counter("tributary_fetch_filter_kept_bytes_total",
               "Bytes that remained after filtering for links of other clusters.", {},
               static_cast<double>(filters.kept_bytes.value()));
  sink.counter("tributary_fetch_filter_seconds_total",
               "Time that this broker spent on filtering for links of other clusters.", {},
               static_cast<double>(filters.busy_ns.value()) * 1e-9);
  Histogram stall;
  for (const auto& shard : services.node.shards) shard->probe().log.append_stall_us.merge_into(stall);
  sink.histogram("tributary_log_append_stall_seconds", "Time that writes to the log blocked their shard.", {},
                 stall, 1e-6);
}

void show_files(MetricSink& sink, const BoundedFileSystem& files) {
  sink.gauge("tributary_log_open_files", "Log files that are open.", {},
             static_cast<double>(files.open_files()));
  sink.gauge("tributary_log_open_files_limit", "Limit on open log files.", {},
             static_cast<double>(files.limit()));
  sink.counter("tributary_log_evicted_files_total",
               "Log files closed to stay within the limit; they are opened again when needed.", {},
               static_cast<double>(files.evictions()));
}

void show_topics(MetricSink& sink, const std::vector<PartitionNumbers>& partitions) {
  struct Sums {
    uint64_t bytes_in = 0, messages_in = 0, bytes_out = 0;
  };
  std::map<std::string, Sums> topics{{"", {}}};
  for (const auto& one : partitions) {
    for (Sums* sums : {&topics[one.name.topic], &topics[""]}) {
      sums->bytes_in += one.bytes_in;
      sums->messages_in += one.messages_in;
      sums->bytes_out += one.bytes_out;
    }
  }
  for (const auto& [topic, sums] : topics) {
    const auto show = [&](std::string_view name, std::string_view help, uint64_t value) {
      if (topic.empty()) return sink.counter(name, help, {}, static_cast<double>(value));
      sink.counter(name, help, {{"topic", topic}}, static_cast<double>(value));
    };
    show("kafka_server_brokertopicmetrics_messagesin_total", "Records appended.", sums.messages_in);
    show("kafka_server_brokertopicmetrics_bytesin_total", "Bytes appended.", sums.bytes_in);
    show("kafka_server_brokertopicmetrics_bytesout_total", "Bytes sent to consumers.", sums.bytes_out);
  }
}

void show_partitions(MetricSink& sink, const std::vector<PartitionNumbers>& partitions) {
  for (const auto& one : partitions) {
    const std::string index = std::to_string(one.name.partition);
    const Labels labels = {{"topic", one.name.topic}, {"partition", index}};
    sink.gauge("kafka_log_log_size", "Size of the log in bytes.", labels, static_cast<double>(one.size));
    sink.gauge("kafka_log_log_numlogsegments", "Number of segments of the log.", labels,
               static_cast<double>(one.segments));
    sink.gauge("kafka_log_log_logstartoffset", "First offset of the log.", labels,
               static_cast<double>(one.log_start));
    sink.gauge("kafka_log_log_logendoffset", "Offset of the next record of the log.", labels,
               static_cast<double>(one.log_end));
    sink.gauge("kafka_topic_partition_current_offset",
               "High watermark: consumers can read up to this offset.", labels,
               static_cast<double>(one.high_watermark));
    sink.gauge("kafka_topic_partition_oldest_offset", "First offset of the log.", labels,
               static_cast<double>(one.log_start));
  }
}

// Counts partitions without a leader, and those whose replicas share racks although there are enough racks.
std::pair<size_t, size_t> count_troubled(const control::Image& image) {
  const placement::Racks racks = control::racks_of(image);
  size_t offline = 0, crowded = 0;
  image.for_each_topic([&](const control::TopicPtr& topic) {
    for (const auto& partition : topic->partitions) {
      offline += partition.leader == kNoNode;
      crowded += partition.adding_replicas.empty() && racks.can_spread(raw_ids(partition.replicas));
    }
  });
  return {offline, crowded};
}

void show_moves(MetricSink& sink, const ReplicaMoves& moves) {
  sink.gauge("tributary_replica_moves", "Replicas that are being moved to another log directory.", {},
             static_cast<double>(moves.probe().under_way.value()));
  sink.counter("tributary_replica_moves_completed_total", "Completed moves between log directories.", {},
               static_cast<double>(moves.probe().completed.value()));
  sink.counter("tributary_replica_moves_failed_total", "Failed moves between log directories.", {},
               static_cast<double>(moves.probe().failed.value()));
  sink.counter("tributary_replica_moves_bytes_total", "Bytes copied between log directories.", {},
               static_cast<double>(moves.probe().bytes.value()));
}

void show_replication(MetricSink& sink, const Services& services, const ReplicaNumbers& numbers,
                      int64_t max_lag) {
  const auto gauge = [&](std::string_view name, std::string_view help, double value) {
    sink.gauge(name, help, {}, value);
  };
  gauge("kafka_server_replicamanager_leadercount", "Partitions that this broker leads.",
        static_cast<double>(numbers.leaders));
  gauge("kafka_server_replicamanager_underreplicatedpartitions",
        "Under-replicated partitions that this broker leads.", static_cast<double>(numbers.under_replicated));
  gauge("kafka_server_replicamanager_underminisrpartitioncount",
        "Partitions that this broker leads with fewer in-sync replicas than min.insync.replicas.",
        static_cast<double>(numbers.under_min_isr));
  gauge("kafka_server_replicamanager_atminisrpartitioncount",
        "Partitions that this broker leads with exactly min.insync.replicas in-sync replicas.",
        static_cast<double>(numbers.at_min_isr));
  gauge("kafka_server_replicafetchermanager_maxlag",
        "Largest lag of a follower replica on this broker behind its leader, in records.",
        static_cast<double>(max_lag));
  ReplicaProbe probe;
  for (const auto& shard : services.node.shards) shard->replicas().probe().merge_into(probe);
  const FetchProbe& fetches = probe.fetches;
  const auto counter = [&](std::string_view name, std::string_view help, const Counter& value) {
    sink.counter(name, help, {}, static_cast<double>(value.value()));
  };
  counter("kafka_server_replicamanager_isrshrinks_total", "Times this broker asked to shrink an ISR.",
          probe.isr_shrinks);
  counter("kafka_server_replicamanager_isrexpands_total", "Times this broker asked to expand an ISR.",
          probe.isr_expands);
  counter("kafka_server_brokertopicmetrics_replicationbytesin_total",
          "Bytes of records fetched from leaders.", fetches.bytes);
  counter("kafka_server_brokertopicmetrics_replicationbytesout_total", "Bytes of records sent to followers.",
          probe.bytes_to_followers);
  counter("tributary_refused_followers_total",
          "Partitions that this broker rejected in fetch requests from followers.", probe.refused_followers);
  counter("tributary_replica_fetch_requests_total", "Fetch requests sent to leaders.", fetches.requests);
  counter("kafka_server_replicafetchermanager_failed_total", "Fetch requests to leaders that failed.",
          fetches.failures);
  counter("tributary_replica_truncations_total",
          "Times a follower replica truncated its log because it diverged from the leader's.",
          fetches.truncations);
  counter("tributary_replica_started_anew_total",
          "Times a follower replica replaced its whole log with the leader's.", fetches.started_anew);
}

void show_member(MetricSink& sink, const ClusterMember& member) {
  sink.counter("tributary_cluster_faults_total",
               "Errors between this broker and its controllers; the broker's log has the details.", {},
               static_cast<double>(member.probe().faults.value()));
  sink.gauge("tributary_controller_silence_seconds",
             "Time since a controller last responded to this broker, seconds.", {},
             static_cast<double>(member.now_ms() - member.probe().beat_ms) / 1e3);
}

std::string_view quorum_state(const QuorumProbe& probe, NodeId self) {
  const NodeId leader{probe.leader.load()};
  if (!probe.is_voter) return "observer";
  if (leader == self) return "leader";
  return leader == kNoNode ? "unattached" : "follower";
}

void show_quorum(MetricSink& sink, const QuorumProbe& probe, NodeId self) {
  sink.gauge(
      "kafka_server_raft_metrics_current_state",
      "Always 1; the label is leader, follower, unattached (knows no leader) or observer (does not vote).",
      {{"state", quorum_state(probe, self)}}, 1);
  const auto gauge = [&](std::string_view name, std::string_view help, const auto& value) {
    sink.gauge(name, help, {}, static_cast<double>(value.load()));
  };
  gauge("kafka_server_raft_metrics_current_leader", "Node ID of the active controller; -1 if there is none.",
        probe.leader);
  gauge("kafka_server_raft_metrics_current_epoch", "Epoch of the metadata log.", probe.epoch);
  gauge("kafka_server_raft_metrics_number_of_voters", "Voters in the controller quorum.", probe.voters);
  gauge("kafka_server_raft_metrics_high_watermark", "Offset up to which the metadata log is committed.",
        probe.high_watermark);
  gauge("kafka_server_raft_metrics_log_end_offset", "End offset of this node's copy of the metadata log.",
        probe.end_offset);
}

// A node shows these while it starts, too: without a majority of controllers its start does not end.
void show_node(MetricSink& sink, const Services& services) {
  sink.gauge("tributary_node_info", "Always 1; the labels name the node, cluster, region and rack.",
             {{"node", std::to_string(raw(services.node.node_id))},
              {"cluster", services.node.cluster_id},
              {"region", services.node.region},
              {"rack", services.node.rack}},
             1);
  sink.gauge("kafka_controller_kafkacontroller_activecontrollercount",
             "1 if this node is the active controller.", {},
             services.controller.quorum_node != nullptr && services.controller.quorum_node->leads());
  if (services.node.is_single_node) return;
  const auto& endpoints = services.cluster.member->endpoints();
  sink.gauge("tributary_node_is_broker", "0 on a dedicated controller, otherwise 1.", {},
             std::ranges::count(endpoints, services.node.inter_broker_listener,
                                &control::EndpointImage::listener) > 0);
  show_member(sink, *services.cluster.member);
  if (services.controller.quorum_node != nullptr)
    show_quorum(sink, services.controller.quorum_node->probe(), services.node.node_id);
}

void show_cluster(MetricSink& sink, const Services& services, const control::Image& image,
                  size_t open_partitions) {
  const auto [offline, crowded] = count_troubled(image);
  const auto gauge = [&](std::string_view name, std::string_view help, double value) {
    sink.gauge(name, help, {}, value);
  };
  const auto fenced =
      std::ranges::count_if(image.brokers(), [](const auto& entry) { return entry.second->fenced; });
  gauge("kafka_controller_kafkacontroller_activebrokercount", "Registered brokers that are running.",
        static_cast<double>(image.brokers().size()) - static_cast<double>(fenced));
  gauge("kafka_controller_kafkacontroller_fencedbrokercount", "Registered brokers that are not running.",
        static_cast<double>(fenced));
  gauge("kafka_controller_kafkacontroller_globaltopiccount", "Topics in the cluster.",
        static_cast<double>(image.topic_count()));
  gauge("kafka_controller_kafkacontroller_globalpartitioncount", "Partitions in the cluster.",
        static_cast<double>(image.partition_count()));
  gauge("kafka_controller_kafkacontroller_offlinepartitionscount",
        "Partitions in the cluster that have no leader.", static_cast<double>(offline));
  gauge("tributary_rack_violating_partitions",
        "Partitions with several replicas in one rack although other racks have none.",
        static_cast<double>(crowded));
  gauge("tributary_unserved_transaction_partitions", "Always 0: this version coordinates transactions.", 0);
  gauge("kafka_server_replicamanager_partitioncount", "Partitions with a replica on this broker.",
        static_cast<double>(open_partitions));
  gauge("tributary_incomplete_logs_at_start", "Logs that were missing records when this broker started.",
        static_cast<double>(services.partitions.manager->incomplete_logs().count()));
  gauge("kafka_log_logmanager_offlinelogdirectorycount",
        "Log directories that are offline because of a disk error.",
        static_cast<double>(services.partitions.log_dir_failures->count()));
  gauge("kafka_log_logmanager_cordonedlogdirectorycount",
        "Log directories that are cordoned and get no new replicas.",
        static_cast<double>(services.partitions.directory_cordons->count()));
  gauge("kafka_brokers", "Brokers in the cluster.", static_cast<double>(image.brokers().size()));
  gauge("kafka_server_fetchsessioncache_numincrementalfetchsessions", "Open incremental fetch sessions.",
        static_cast<double>(services.apis.fetch_sessions->size()));
}

}  // namespace

std::string render_broker_metrics(Services& services, BrokerState state) {
  const bool serving = state == BrokerState::kServing;
  const ShardNumbers numbers = serving ? ask_shards(services) : ShardNumbers{};
  const LinksReport links = serving ? links_of(services) : LinksReport{};
  return admin::render_metrics([&](MetricSink& sink) {
    sink.gauge("kafka_server_kafkaserver_brokerstate",
               "State of the broker as in Apache Kafka; 3 means running.", {}, state_number(state));
    admin::collect_process(sink);
    collect_health(sink, services.node.problems);
    show_requests(sink, services);
    show_network(sink, services);
    services.node.security->report(sink);
    show_storage(sink, services);
    show_files(sink, services.disks.fs);
    show_share_states(sink, services.share_states);
    show_groups(sink, services.groups);
    show_transactions(sink, services.transactions);
    services.shares.show(sink);
    if (services.node.knows_cluster) show_node(sink, services);
    if (!numbers.image) return;
    services.partitions.cleaner->collect(sink);
    sink.counter("tributary_log_scrubbed_bytes_total",
                 "Bytes of segments that were read again to check their checksums.", {},
                 static_cast<double>(services.partitions.scrubber->checked_bytes()));
    show_cluster(sink, services, *numbers.image, numbers.partitions.size());
    show_replication(sink, services, numbers.replicas, numbers.max_lag);
    show_moves(sink, *services.partitions.replica_moves);
    show_topics(sink, numbers.partitions);
    show_partitions(sink, numbers.partitions);
    services.groups.lag->show(sink);
    services.declarations.show(sink);
    services.schemas.show(sink);
    services.client_metrics.show(sink);
    services.partitions.stable_offsets->show(sink);
    collect_links(sink, links);
    if (services.archive.archiver) collect_archive(sink, services.archive, numbers.archive);
    services.tables.show(sink);
  });
}

}  // namespace tributary::broker
