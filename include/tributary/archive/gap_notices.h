// Decides what Kafka's consumers are told at a gap in the archive.
//
// They get OFFSET_OUT_OF_RANGE, so one with auto.offset.reset=none raises an error. The others then ask for
// the earliest or the latest offset. The true answers would make them read the same records for ever, or skip
// all records behind the gap. So the connection that got the error is told the end of the gap instead.
//
// Some clients reset by time, or ask over another connection. They get the true answer and go back to it.
// That shows that they have heard, so they pass the gap when they come to it again. Going back alone does not
// show it: a consumer that seeks drops an error that its application has not seen yet. If the log begins with
// the gap, there is no way back, and they are told its end.
//
// Whoever else comes to a gap again may pass it once an operator has accepted it.
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "tributary/archive/old_log.h"

namespace tributary::archive {

class GapNotices {
 public:
  using Connection = std::weak_ptr<const void>;
  using Partition = std::pair<Uuid, int32_t>;

  struct Consumer {
    Connection connection;
    size_t client = 0;  // see client_of()
  };
  // Only its id shows which connections may belong to one client. Several clients can have the same.
  static size_t client_of(std::string_view client_id) { return std::hash<std::string_view>{}(client_id); }

  bool empty() const { return told_.empty(); }

  // To be called before each read for a consumer. It has chosen an offset, so its reset is over.
  void note_fetch(const Connection& connection, const Partition& partition, Offset offset);
  // A fetch from `offset` has come to a gap. Returns true if it gets the error, and false if it skips the
  // gap.
  bool refuse(const Consumer& consumer, const Partition& partition, Offset offset, const OldLog::Hole& gap,
              int64_t now_ns);
  // A consumer asks for the earliest or the latest offset. Returns null if it gets the true one.
  std::optional<Offset> take_reset(const Connection& connection, const Partition& partition, int64_t now_ns);
  // `found` is the true answer to a client's question for the earliest offset or for a time. Returns the
  // answer that it gets.
  Offset answer_lookup(size_t client, const Partition& partition, Offset found, int64_t now_ns);

 private:
  struct Reset {
    size_t client = 0;
    Offset from = 0, to = 0;  // the refused offset, and the end of the gap
    int64_t ends_ns = 0;
    std::vector<Offset> ways_back = {};  // the client's last answers that are below `from`
  };
  struct Told {
    std::set<Offset> gaps, passable;  // by their ends
    std::optional<Reset> reset;
  };
  Told* find(const Connection& connection, const Partition& partition);

  std::map<Connection, std::map<Partition, Told>, std::owner_less<>> told_;
};

}  // namespace tributary::archive
