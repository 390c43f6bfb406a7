// Surveys the tails of partitions (link/tail.h), one after the other. It reads them as a consumer does, so
// that it also gets the records that only the archive has. Control thread.
#pragma once
#include "shard/node.h"
#include "tributary/link/failback_plan.h"
#include "tributary/net/peer_channel.h"
#include "tributary/net/timer.h"
#include "tributary/net/while_alive.h"
#include "tributary/wire/messages/fetch.h"
#include "tributary/wire/messages/list_offsets.h"

namespace tributary::broker {

class TailSurveyor {
 public:
  // `finished` is called when it has all results.
  TailSurveyor(Node& node, std::function<void()> finished);
  ~TailSurveyor();

  // Forgets all other results.
  void want(control::ImagePtr image, std::set<link::SurveyKey> wanted);
  const link::Surveys& results() const { return results_; }
  const std::string& fault() const { return fault_; }  // of the last request

 private:
  void begin_next();
  void resume();
  void take(const wire::ListOffsetsResponse* answer);
  void take(const wire::FetchResponse* answer);
  void retry(std::string fault);
  template <typename Response, typename Request>
  void ask(const control::BrokerImage& leader, const Request& request, int16_t newest_version);

  Node& node_;
  const std::function<void()> finished_;
  control::ImagePtr image_;
  std::set<link::SurveyKey> missing_;
  link::Surveys results_;
  std::string fault_;
  std::map<NodeId, std::shared_ptr<net::PeerChannel>> channels_;
  std::shared_ptr<net::PeerChannel> channel_;  // of the last request
  net::Timer pause_;

  // The survey in progress.
  std::optional<link::SurveyKey> key_;
  std::optional<link::TailSurvey> survey_;  // null until the partition's start is known
  Offset next_ = 0;
  std::string topic_;
  wire::ListOffsetsRequest start_request_;
  wire::FetchRequest fetch_request_;
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
