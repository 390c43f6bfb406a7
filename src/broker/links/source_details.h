// Requests what links need to know about another cluster's topics besides its metadata, one request at a
// time. Control thread.
#pragma once
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "tributary/link/catalog.h"
#include "tributary/net/peer_channel.h"
#include "tributary/net/while_alive.h"
#include "tributary/wire/messages/describe_configs.h"
#include "tributary/wire/messages/list_offsets.h"
#include "tributary/wire/messages/metadata.h"

namespace tributary::broker {

class SourceDetails {
 public:
  // The topics to ask about.
  struct Wanted {
    std::vector<std::string> configs;
    std::vector<std::string> mirrors;  // to find out whether they are mirrors there
    std::set<std::string> ends = {}, starts = {};
    std::vector<std::string> absent = {};  // to find out why the source does not list them
    bool hold = false;                     // whether the source is held; that also comes with any mirror
  };

  explicit SourceDetails(std::shared_ptr<net::PeerChannel> channel) : channel_(std::move(channel)) {}

  // Fills in `source`, which must live until `done` has run. `done` gets false if this ended early because
  // `any` did not respond.
  void ask(link::SourceCatalog& source, const Endpoint& any, Wanted wanted,
           std::function<void(bool answered)> done);
  const std::string& fault() const { return fault_; }  // the last problem; empty if there was none

 private:
  void resume();
  void give_up();
  void ask_configs();
  void take_configs(const wire::DescribeConfigsResponse* answer);
  void ask_mirrors();
  void take_mirrors(const wire::DescribeConfigsResponse* answer);
  void ask_absent();
  void take_absent(const wire::MetadataResponse* answer);
  void sort_by_leader(const std::set<std::string>& topics, int64_t timestamp);
  void ask_offsets();
  void take_offsets(const wire::ListOffsetsResponse* answer);

  std::shared_ptr<net::PeerChannel> channel_;
  link::SourceCatalog* source_ = nullptr;
  Endpoint any_;
  Wanted wanted_;  // still to be requested
  std::function<void(bool)> done_;
  std::string fault_;
  // By timestamp and leader. The first one is in progress.
  std::map<std::pair<int64_t, NodeId>, wire::ListOffsetsRequest> offsets_;
  wire::MetadataRequest metadata_request_;
  wire::DescribeConfigsRequest request_;
  std::vector<std::string> names_;  // the request points into them
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
