// Watches a link's source: regularly requests its metadata, and more details about the topics that the link
// selects, from the known brokers. Control thread.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>
#include "tributary/net/timer.h"

#include "links/source_details.h"
#include "tributary/link/plan.h"
#include "tributary/net/peer_channel.h"
#include "tributary/net/while_alive.h"
#include "tributary/wire/messages/metadata.h"

namespace tributary::broker {

class SourceWatch {
 public:
  // `changed` is called each time the source has changed, begins to fail or answers again.
  SourceWatch(const net::Peers& source, std::shared_ptr<const link::LinkDefinition> link,
              std::function<void()> changed);
  ~SourceWatch();

  // Null until the source has responded.
  const link::CatalogPtr& catalog() const { return catalog_; }
  const std::vector<link::ChosenTopic>& topics() const { return topics_; }
  // Returns why the last request failed, or an empty text if it did not.
  const std::string& fault() const { return fault_said_; }
  // Somebody has noticed a change at the source. Asks it soon, but waits longer after each false alarm.
  void request_metadata_refresh();
  void look_soon();  // within a second, unless it is looking now
  void look_now();   // or as soon as the present check has ended
  // While there is a pause, it asks that often, and about all topics.
  void set_hurry(std::optional<std::chrono::milliseconds> pause);
  // When it began to ask for what the catalog has.
  std::chrono::steady_clock::time_point read_at() const { return read_at_; }
  // The link takes the source for held. So it is asked often, and for everything.
  void set_refused(bool is_refused);
  void want_configs(bool wanted);
  // The topics whose end offsets are requested once, those whose log starts are requested each time, and
  // those that are requested by name if the source does not list them.
  struct Details {
    std::set<std::string> ends = {}, starts = {}, absent = {};
  };
  void want_details(Details wanted);
  uint64_t answers() const { return answers_; }  // how often the source has answered all requests
  void tell_each_answer(bool wanted) { tells_each_answer_ = wanted; }  // by calling `changed`

 private:
  void look();
  void look_in(std::chrono::milliseconds wait);
  void take(const wire::MetadataResponse* answer);
  // Returns the topic as last reported, or null if that was another topic.
  const link::SourceTopic* known_of(const std::string& topic, const Uuid& id) const;
  void finish(bool answered);
  const Endpoint& address() const { return addresses_[turn_ % addresses_.size()]; }

  const std::shared_ptr<const link::LinkDefinition> link_;
  const std::function<void()> changed_;
  std::shared_ptr<net::PeerChannel> channel_;
  net::Timer timer_;
  std::vector<Endpoint> addresses_;  // the link's bootstrap addresses, then the source's brokers
  size_t turn_ = 0;
  std::chrono::milliseconds timeout_;
  bool looking_ = false;
  bool doubted_ = false;            // since the last check
  std::chrono::milliseconds rest_;  // before the next check that somebody requests
  std::string fault_;               // of the last check
  std::string fault_said_;

  link::CatalogPtr catalog_;
  std::vector<link::ChosenTopic> topics_;
  link::SourceCatalog next_;  // while it is being read
  std::optional<SourceDetails> details_;
  bool configs_wanted_ = false;
  bool is_refused_ = false;
  std::optional<std::chrono::milliseconds> hurry_;
  bool wants_all_mirrors_ = false;  // in the next check
  Details wanted_;
  bool wants_more_ = false;  // than the last check has requested
  uint64_t answers_ = 0;
  bool tells_each_answer_ = false;
  std::chrono::steady_clock::time_point details_due_;  // when known details are requested again
  std::chrono::steady_clock::time_point look_began_, read_at_;
  wire::MetadataRequest metadata_request_;
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
