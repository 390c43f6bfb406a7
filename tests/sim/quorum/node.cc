#include "sim/quorum/node.h"

#include <fmt/format.h>

#include "sim/quorum/run.h"

namespace tributary::sim {

using quorum::Frame;
using quorum::RaftNode;

namespace {

constexpr std::string_view kDirectory = "/d";
}  // namespace

QuorumNode::QuorumNode(QuorumRun& run, NodeId id, uint64_t seed)
    : run_(run), id_(id), random_(seed), clock_rate_(700 + static_cast<int64_t>(random_.below(700))) {
  first_directory_id_.bytes.fill(static_cast<uint8_t>(raw(id)));
  directory_id_ = first_directory_id_;
  insert_disk();
}

void QuorumNode::insert_disk() {
  disk_ = std::make_unique<SimDisk>();
  (void)disk_->create_directories(std::string(kDirectory));
  (void)disk_->sync_directory("/");
}

// ---- time

quorum::Moment QuorumNode::moment() const {
  return {1 + run_.now() * clock_rate_ / 1000, 1'000'000 + run_.now() + clock_jump_};
}

bool QuorumNode::is_paused() const { return paused_until_ > run_.now(); }

void QuorumNode::live() {
  if (!is_up() || is_paused()) return;
  if (random_.one_in(500)) clock_jump_ = static_cast<int64_t>(random_.below(7'200'000)) - 3'600'000;
  if (wake_time() <= moment().monotonic_ms) pump();
  if (is_up() && raft_->latest_snapshot().offset + run_.profile().snapshot_every < applied_.offset)
    write_snapshot();
}

// ---- the process

Endpoint QuorumNode::endpoint() const { return {"CONTROLLER", fmt::format("node-{}", raw(id_)), port_}; }

quorum::RaftOptions QuorumNode::options() {
  quorum::RaftOptions options;
  options.store.fs = disk_.get();
  options.store.log_dir = kDirectory;
  options.store.now = moment().wall_ms;
  options.store.segment_bytes = run_.profile().segment_bytes;
  options.store.max_retention_bytes = run_.profile().retention_bytes;
  options.self = {id_, directory_id_, {endpoint()}};
  options.cluster_id = "cluster";
  options.founders = run_.founders_for(*this);
  options.bootstrap = run_.bootstrap_for(*this);
  options.listener = "CONTROLLER";
  options.times = run_.profile().times;
  options.max_fetch_bytes = run_.profile().max_fetch_bytes;
  options.random = &random_;
  return options;
}

void QuorumNode::start() {
  run_.before_start(*this);
  ++incarnation_;
  disk_->repair();
  applied_ = {};
  state_ = run_.make_state(*this);
  high_watermark_ = end_ = 0;
  opening_ = true;
  auto opened = quorum::open_raft_node(options(), moment(), *this);
  opening_ = false;
  if (!opened) {
    if (disk_->memory().is_down() || disk_->is_broken() || opened.error().code == Errc::kNoSpace) {
      stop(End::kPower);
      return run_.restart(*this);
    }
    return run_.fail(fmt::format("node {} does not start: {}", raw(id_), opened.error().message));
  }
  raft_ = std::move(*opened);
  state_->open(*raft_);
  run_.trace(fmt::format("node {} starts in epoch {}, log end {}, voter {}", raw(id_),
                         raw(raft_->leader().epoch), raft_->end_offset(), raft_->is_voter()));
  check_promises();
  pump();
}

void QuorumNode::stop(End end) {
  state_.reset();
  raft_.reset();
  awaited_.clear();
  end == End::kPower ? disk_->memory().crash(random_) : disk_->memory().kill();
  disk_->repair();
}

void QuorumNode::lose_disk() {
  stop(End::kPower);
  insert_disk();
  ++directory_id_.bytes[0];
  backup_.reset();
  promised_epoch_ = LeaderEpoch{0};
  promised_end_ = 0;
  known_committed_ = 0;
}

void QuorumNode::lose_files() {
  stop(End::kKilled);
  storage::MemoryFileSystem& disk = disk_->memory();
  disk.fail_operations(0, 0, Errc::kIo);
  disk.crash_at(UINT64_MAX);
  (void)disk.sync_file_system(std::string(kDirectory));
  const std::string directory = fmt::format("{}/{}", kDirectory, quorum::kMetadataDirectory);
  const uint64_t one_in = 1 + random_.below(6);
  const auto files = disk.list(directory);
  for (const storage::DirectoryEntry& file : *files) {
    if (!random_.one_in(one_in)) continue;
    const std::string path = directory + "/" + file.name;
    run_.trace(fmt::format("node {} loses {}", raw(id_), file.name));
    if (file.name.ends_with(".log") && random_.one_in(2)) {
      const auto opened = disk.open(path, storage::OpenMode::kReadWrite);
      (void)(*opened)->truncate(random_.below(*(*opened)->size() + 1));
    } else {
      (void)disk.remove(path);
    }
  }
  (void)disk.sync_file_system(std::string(kDirectory));
  lacks_records_ = true;
  promised_end_ = 0;
  known_committed_ = 0;
}

void QuorumNode::back_up() {
  if (is_up() && raft_->caught_up() && !disk_->memory().is_down())
    backup_ = disk_->back_up(std::string(kDirectory));
}

void QuorumNode::restore_backup() {
  disk_->restore(std::string(kDirectory), backup_.value());
  lacks_records_ = true;
  promised_epoch_ = LeaderEpoch{0};
  promised_end_ = 0;
  known_committed_ = 0;
}

// An error is final for the process. Only a disk may cause one.
bool QuorumNode::survives(const Status& outcome) {
  if (disk_->memory().is_down()) {
    run_.seen(QuorumSeen::kCutsWithinCalls);
  } else if (outcome) {
    return true;
  } else if (!disk_->is_broken()) {
    run_.fail(fmt::format("node {} gave up: {}", raw(id_), outcome.error().message));
    return false;
  }
  run_.trace(fmt::format("node {} loses its disk within a call", raw(id_)));
  promised_end_ = 0;  // it may have been about to truncate
  stop(End::kPower);
  run_.restart(*this);
  return false;
}

// The loop that raft_node.h describes.
void QuorumNode::pump() {
  for (int turns = 0; is_up() && !run_.has_failed(); ++turns) {
    const quorum::Moment now = moment();
    if (!survives(raft_->tick(now))) return;
    state_->run(now);
    while (auto request = raft_->next(now)) send(*request);
    check_process();
    // A broker acts on what is missing in the metadata: it takes the logs of such topics for left over.
    known_committed_ = std::max(known_committed_, high_watermark_);
    if (raft_->caught_up() && high_watermark_ < known_committed_)
      run_.fail(fmt::format("node {} takes itself for caught up at {}, but it knew {} before", raw(id_),
                            high_watermark_, known_committed_));
    if (wake_time() > now.monotonic_ms) return;
    if (turns == 20) run_.fail(fmt::format("node {} spins", raw(id_)));
  }
}

void QuorumNode::send(const RaftNode::OutgoingRequest& request) {
  const auto* fetch = std::get_if<wire::FetchRequest>(&request.request);
  note_promise(raft_->leader().epoch, fetch != nullptr ? fetch->topics[0].partitions[0].fetch_offset : 0);
  if (const auto* vote = std::get_if<wire::VoteRequest>(&request.request)) {
    const auto& ask = vote->topics[0].partitions[0];
    if (!ask.pre_vote) run_.note_vote(LeaderEpoch{ask.replica_epoch}, *this, id_);
  }
  awaited_.insert(request.id);
  run_.send(*this, request.id, request.to, quorum::pack(request.request));
  run_.after(request.timeout_ms, [this, id = request.id, mine = incarnation_] {
    if (mine != incarnation_ || awaited_.erase(id) == 0) return;
    if (survives(raft_->on_failure(id, RaftNode::Failure::kSilent, moment()))) pump();
  });
}

void QuorumNode::receive(const Frame& request, const std::function<void(const Frame&)>& answer) {
  const auto message = quorum::unpack<RaftNode::Request>(request);
  const auto served = std::make_shared<bool>(false);
  const Status outcome = raft_->on_request(
      message,
      [this, answer, served, request](const RaftNode::Response& response) {
        if (*served) run_.seen(QuorumSeen::kParkedAnswers);
        note_promise(raft_ ? raft_->leader().epoch : LeaderEpoch{0}, 0);
        run_.inspect(*this, request, response);
        answer(quorum::pack(response));
      },
      moment());
  *served = true;
  if (survives(outcome)) pump();
}

void QuorumNode::receive_response(uint64_t request, const Frame& response) {
  awaited_.erase(request);
  if (survives(raft_->on_response(request, quorum::unpack<RaftNode::Response>(response), moment()))) pump();
}

void QuorumNode::append(const std::vector<std::string>& values) {
  std::vector<ByteView> views;
  views.reserve(values.size());
  for (const std::string& value : values) views.push_back(as_bytes(value));
  const auto appended = raft_->append(views, moment().wall_ms);
  if (appended) run_.seen(QuorumSeen::kAppends);
  const bool refused =
      !appended && (appended.error().code == Errc::kNoSpace || appended.error().code == Errc::kBusy);
  if (survives(appended || refused ? Status{} : tl::unexpected<Error>(appended.error()))) pump();
}

void QuorumNode::resign() {
  if (survives(raft_->resign(moment()))) pump();
}

void QuorumNode::write_snapshot() {
  Status written = raft_->write_snapshot(applied_, moment().wall_ms, moment().wall_ms,
                                         [this](const auto& take) { return state_->write_snapshot(take); });
  if (written) run_.seen(QuorumSeen::kSnapshotsWritten);
  if (written) written = raft_->clean(moment().wall_ms);
  if (!written && written.error().code == Errc::kNoSpace) written = {};
  if (survives(written)) pump();
}

// ---- what is committed

Status QuorumNode::on_snapshot(const quorum::SnapshotContent& snapshot) {
  if (!opening_) run_.seen(QuorumSeen::kSnapshotsAdopted);
  if (snapshot.end.offset < applied_.offset)
    run_.fail(fmt::format("node {} goes back from {} to a snapshot at {}", raw(id_), applied_.offset,
                          snapshot.end.offset));
  applied_ = snapshot.end;
  TRIBUTARY_TRY(state_->on_snapshot(snapshot));
  run_.note_committed(*this, applied_, digest());
  return {};
}

Status QuorumNode::on_commit(const quorum::CommittedBatch& batch) {
  if (batch.base_offset != applied_.offset)
    run_.fail(fmt::format("node {} gets offset {} after {}", raw(id_), batch.base_offset, applied_.offset));
  TRIBUTARY_TRY(state_->on_commit(batch));
  applied_ = {batch.last_offset + 1, batch.epoch};
  run_.seen(QuorumSeen::kCommits);
  run_.note_committed(*this, applied_, digest());
  return {};
}

Status QuorumNode::on_leader(quorum::LeaderAndEpoch leader) {
  run_.trace(fmt::format("node {} follows {} in epoch {}", raw(id_), raw(leader.leader), raw(leader.epoch)));
  return state_->on_leader(leader);
}

// ---- what must hold

void QuorumNode::check_process() {
  const Offset high_watermark = raft_->high_watermark(), end = raft_->end_offset();
  const std::vector<quorum::Voter> before = std::exchange(voters_, raft_->describe(0).nodes);
  if (high_watermark < high_watermark_)
    run_.fail(fmt::format("node {}: the high watermark fell from {} to {}", raw(id_), high_watermark_,
                          high_watermark));
  if (end < end_) {
    run_.seen(QuorumSeen::kTruncations);
    if (before != voters_) run_.seen(QuorumSeen::kVoterChangesUndone);
    run_.trace(fmt::format("node {} truncates from {} to {}", raw(id_), end_, end));
  }
  if (before != voters_) run_.forget_backups();
  if (lacks_records_ && raft_->caught_up()) lacks_records_ = false;
  high_watermark_ = high_watermark;
  end_ = end;
  // A leader counts itself for what it commits.
  promised_end_ = std::min(std::max(promised_end_, leads() ? high_watermark : 0), end);
  run_.note_leader(*this);
}

void QuorumNode::note_promise(LeaderEpoch epoch, Offset end) {
  promised_epoch_ = std::max(promised_epoch_, epoch);
  promised_end_ = std::max(promised_end_, end);
}

void QuorumNode::check_promises() {
  const LeaderEpoch epoch = raft_->leader().epoch;
  if (epoch < promised_epoch_)
    run_.fail(
        fmt::format("node {} said epoch {} and starts in {}", raw(id_), raw(promised_epoch_), raw(epoch)));
  if (raft_->end_offset() < promised_end_)
    run_.fail(fmt::format("node {} said it has the log up to {}, and has it up to {}", raw(id_),
                          promised_end_, raft_->end_offset()));
}

}  // namespace tributary::sim
