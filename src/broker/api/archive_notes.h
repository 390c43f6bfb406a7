// Adds wire::ArchiveNotes to the answers for partitions, if the client has asked for them. One object serves
// one request, and must live until the response is encoded. Any shard.
#pragma once
#include <chrono>
#include <deque>
#include <functional>

#include "archive/shard_archive.h"
#include "shard/within.h"
#include "tributary/base/mutex.h"
#include "tributary/wire/archive_notes.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {

class ArchiveNoteWriter {
 public:
  // The client waits for `timeout_ms`. It should hear of a silent store before it gives up on the broker.
  ArchiveNoteWriter(const wire::UnknownTags& request_tags, int32_t timeout_ms)
      : is_wanted_(wire::asks_for_archive_notes(request_tags)), store_timeout_(timeout_ms / 4 * 3) {}

  bool is_wanted() const { return is_wanted_; }

  void add(wire::UnknownTags& answer_tags, const wire::ArchiveNotes& notes) {
    if (!is_wanted_) return;
    const Lock lock(mutex_);
    answer_tags.add(wire::kArchiveNotesTag, encoded_.emplace_back(wire::encode_archive_notes(notes)));
    answer_tags.sort();
  }
  void add(wire::UnknownTags& answer_tags, const Error& error) {
    add(answer_tags, {.fault = error.message, .is_damaged = error.code == Errc::kCorruption});
  }
  void add_deleted(wire::UnknownTags& answer_tags, Offset until, Offset purged_until) {
    if (!is_wanted_) return;
    const Lock lock(mutex_);
    std::vector<uint8_t>& bytes = encoded_.emplace_back(sizeof until * (purged_until > until ? 2 : 1));
    store_be(bytes.data(), until);
    if (purged_until > until) store_be(bytes.data() + sizeof until, purged_until);
    answer_tags.add(wire::kDeletedTag, bytes);
  }

  // Returns a function that passes the store's answer on to `done`. If that is late, `done` gets an error
  // that names the store. Other clients wait as long as the store takes.
  template <typename Answer>
  std::function<void(Answer)> in_time(Shard& here, const replica::Partition& partition,
                                      std::function<void(Answer)> done) const {
    if (!is_wanted_ || store_timeout_.count() <= 0) return done;
    const std::function<void(std::optional<Answer>)> take =
        [&here, done,
         address = here.archive().old_records().address_of(partition)](std::optional<Answer> answer) {
          done(answer ? std::move(*answer)
                      : tl::unexpected<Error>(here.archive().old_records().silence(address)));
        };
    return within(here, store_timeout_, take, std::nullopt);
  }

 private:
  const bool is_wanted_;
  const std::chrono::milliseconds store_timeout_;
  Mutex mutex_;
  std::deque<std::vector<uint8_t>> encoded_ GUARDED_BY(mutex_);
};

}  // namespace tributary::broker
