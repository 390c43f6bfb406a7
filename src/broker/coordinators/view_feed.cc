#include "coordinators/view_feed.h"

#include "shard/shard.h"
#include "tributary/base/assert.h"

namespace tributary::broker {
namespace {

constexpr size_t kMuchFresh = 128 << 10;
constexpr size_t kTooMuchFresh = 1 << 20;  // beyond this, reads the log instead
constexpr auto kAWhile = std::chrono::seconds(1);

}  // namespace

ViewFeed::ViewFeed(Shard& shard, replica::Partition& partition, SharedView& view)
    : shard_(shard),
      partition_(&partition),
      view_(view),
      place_{partition.name().partition, partition.topic_id(), view.next_claimant()},
      read_bytes_(static_cast<size_t>(shard.node().values->get_int(view.kind().load_buffer_setting))) {}

void ViewFeed::start(Offset applied, std::function<void(const Status&)> done) {
  applied_ = applied;
  is_continued_ = applied >= partition_->log().start_offset();
  TRIBUTARY_ASSERT(!on_started_);
  on_started_ = std::move(done);
  begun_ = true;
  waiting_ = false;
  fall_behind();
  pump();
}

void ViewFeed::add(std::vector<coordinator::Record> records, Offset first, Offset last) {
  if (partition_ == nullptr || (!behind_ && last < next_)) return;
  if (behind_ || first != next_) return add_unread();  // there are other records in between
  const auto collect = view_.kind().is_compacted ? &FreshRecords::replace : &FreshRecords::append;
  for (coordinator::Record& record : records) (fresh_.*collect)(std::move(record), first++);
  TRIBUTARY_ASSERT(first == last + 1, "the batch has other records than the log");
  next_ = last + 1;
  if (fresh_.bytes() > kTooMuchFresh) fall_behind();
  if (behind_ || fresh_.bytes() > kMuchFresh) {
    due_ = true;
    pump();
  } else if (!timer_.armed()) {
    wake_in_a_while();
  }
}

void ViewFeed::add_unread() {
  if (partition_ == nullptr) return;
  fall_behind();
  if (!timer_.armed()) wake_in_a_while();
}

void ViewFeed::ask(ViewQuestion question) {
  questions_.push_back(std::move(question));
  pump();
}

void ViewFeed::wake_in_a_while() {
  timer_ = shard_.timers().after(kAWhile, [this] {
    timer_.cancel();
    due_ = true;
    waiting_ = false;
    pump();
  });
}

// ---- pieces

void ViewFeed::pump() {
  if (!begun_ || working_ || held_ || waiting_ || partition_ == nullptr) return;
  if (behind_ && caught_up()) come_up();
  if (working_) return;  // come_up() may have started a piece
  if (questions_.empty() && !on_started_ && !(due_ && (behind_ || !fresh_.empty()))) return;
  auto piece = std::make_shared<ViewPiece>();
  if (behind_) {
    piece->status = plan_read(*piece);
    if (!piece->status) return failed(*piece);
  } else {
    piece->fresh_position = fresh_position();
    piece->fresh = std::exchange(fresh_, {});
  }
  piece->questions = std::exchange(questions_, {});
  due_ = false;
  begin(std::move(piece));
}

void ViewFeed::begin(std::shared_ptr<ViewPiece> piece) {
  TRIBUTARY_ASSERT(!working_ && !held_, "the view would change during a flush, or out of order");
  working_ = std::move(piece);
  net::post(shard_.node().disk_pool, [self = shared_from_this(), work = working_] {
    self->view_.enter(self->place_.partition, self->place_.by, [&] { work->run(self->view_, self->place_); });
    self->shard_.post([self, work] { self->finished(*work); });
  });
}

Status ViewFeed::plan_read(ViewPiece& piece) const {
  const storage::Log& log = partition_->log();
  const Offset end = partition_->high_watermark();
  const storage::ReadRequest request{.offset = std::max(applied_ + 1, log.start_offset()),
                                     .max_bytes = read_bytes_,
                                     .isolation = storage::Isolation::kHighWatermark,
                                     .min_one_batch = true};
  TRIBUTARY_ASSIGN(piece.read, log.plan_read(request, end));
  piece.range = {request.offset, end, log.epoch_for_offset(end - 1)};
  piece.needs_all_records = is_continued_ && on_started_ != nullptr;
  return {};
}

coordinator::ViewPosition ViewFeed::fresh_position() const {
  return {next_ - 1, partition_->log().epoch_for_offset(next_ - 1), place_.topic_id};
}

void ViewFeed::finished(ViewPiece& piece) {
  TRIBUTARY_ASSERT(working_.get() == &piece);
  working_ = nullptr;
  if (piece.reached) applied_ = *piece.reached;
  replayed_.add(piece.count);
  if (const auto idle = std::exchange(on_idle_, nullptr)) idle();
  if (partition_ == nullptr) return;
  if (piece.falls_short()) ask_again(piece);
  if (!piece.status) failed(piece);
  if (piece.flush_due) view_.flush_soon();
  for (const ViewAnswer& answer : piece.answers) answer();
  if (piece.status) pump();
}

void ViewFeed::ask_again(ViewPiece& piece) {
  questions_.insert(questions_.begin(), std::make_move_iterator(piece.questions.begin()),
                    std::make_move_iterator(piece.questions.end()));
  piece.questions.clear();
  due_ = true;
}

// Drops the collected records. They are read from the log when the view accepts changes again.
void ViewFeed::failed(ViewPiece& piece) {
  fall_behind();
  waiting_ = true;
  if (piece.status.error().code == Errc::kBusy) {
    ask_again(piece);
    return view_.flush_soon();
  }
  begun_ = on_started_ == nullptr;
  if (!begun_) return tell_started(piece.status);
  if (shard_.node().storage_log.allow(shard_.now_ns())) {
    spdlog::error("cannot update the view of {}-{} past offset {}, will retry: {}", view_.kind().topic,
                  place_.partition, applied_, piece.status.error().message);
  }
  view_.flush_soon();  // after a flush, a database that refused changes may accept them again
  wake_in_a_while();
}

bool ViewFeed::caught_up() const { return applied_ + 1 >= partition_->high_watermark(); }

void ViewFeed::come_up() {
  TRIBUTARY_ASSERT(fresh_.empty(), "records would be applied twice");
  behind_ = false;
  next_ = applied_ + 1;
  tell_started({});
}

void ViewFeed::fall_behind() {
  behind_ = true;
  fresh_ = {};
}

void ViewFeed::tell_started(const Status& status) {
  if (const auto done = std::exchange(on_started_, nullptr)) done(status);
}

// ---- from outside

void ViewFeed::hold(std::function<void()> held) {
  held_ = true;
  if (!working_) return held();
  TRIBUTARY_ASSERT(!on_idle_, "an earlier flush would wait for ever");
  on_idle_ = std::move(held);
}

void ViewFeed::resume(bool at_once) {
  held_ = false;
  waiting_ = !at_once;
  if (waiting_ && !timer_.armed()) wake_in_a_while();
  pump();
}

void ViewFeed::detach() {
  partition_ = nullptr;
  timer_.cancel();
  questions_.clear();
  on_started_ = nullptr;
}

void ViewFeed::apply_rest() {
  const bool whole = !working_ || (working_->ran && working_->status);
  const ViewPtr view = view_.opened();
  if (behind_ || fresh_.empty() || !whole || view == nullptr || partition_ == nullptr) return;
  if (const Status applied = fresh_.apply_to(*view, place_.partition, fresh_position()); !applied)
    spdlog::warn(
        "cannot complete the view of {}-{}; the next start reads the rest from the "
        "log: {}",
        view_.kind().topic, place_.partition, applied.error().message);
}

}  // namespace tributary::broker
