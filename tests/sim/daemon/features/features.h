// The features at work. Each function sets one up.
#pragma once
#include "world/day.h"

namespace tributary::sim::daemon {

using Work = std::unique_ptr<Workload>;

Work run_producers(Day& day);  // and their topics
Work run_classic_group(Day& day);
Work run_consumer_group(Day& day);
Work run_streams_group(Day& day);
Work run_share_group(Day& day);
Work run_odd_clients(Day& day);
Work run_schemas(Day& day);
Work run_readers(Day& day);
Work run_mirrors(Day& day);
Work run_gathering(Day& day);
Work run_replays(Day& day);
Work run_restores(Day& day);
Work run_moves(Day& day);
Work run_more_partitions(Day& day);
Work run_topic_changes(Day& day);
Work run_settings(Day& day);
Work run_console(Day& day);
Work run_hourly_files(Day& day);
Work run_tables(Day& day);
Work run_erasures(Day& day);

// Runs `work` as a process, and again whenever it ends or is killed, until `is_wanted` is false.
os::Thread& keep_client_running(Day& day, const std::string& name, const bool& is_wanted,
                                std::function<void()> work);

Words topic_names(Day& day);
// Reads the day's topics as a consumer, and from the disk of each replica. Both must have all records, at
// their offsets.
Complaint check_topics(Day& day, const Cluster& cluster);
// Waits until the archive has all that was written to these topics.
void await_archive(Day& day, const Words& topics);

}  // namespace tributary::sim::daemon
