// Works out the next step of each failback (failback.h) from what the leaders report. The link's coordinator
// writes it. This needs neither the other cluster nor a definition of the link.
#pragma once
#include "tributary/link/plan.h"
#include "tributary/link/promotion.h"
#include "tributary/reports/failbacks.h"

namespace tributary::link {

// A partition whose tail has to be surveyed (tail.h).
struct SurveyKey {
  Uuid topic;
  TimestampMs order = 0;
  int32_t partition = 0;
  Offset common = 0, end = 0;
  auto operator<=>(const SurveyKey&) const = default;
};
using Surveys = std::map<SurveyKey, Tail>;

struct FailbackView : PromotionView {
  const Failbacks& failbacks;
  TimestampMs now_ms = 1;
};

struct FailbackPlan {
  Plan plan;                    // `refused` says what each topic waits for
  std::set<SurveyKey> surveys;  // all that are needed, including the complete ones
};

// Returns the brokers whose reports `here.self` needs. It names itself if there is anything else to do.
std::set<NodeId> leaders_in_failbacks(const FailbackView& here);
FailbackPlan plan_failbacks(const FailbackView& here, const reports::Failbacks& said, const Surveys& surveys);

// Returns the name of a side topic: TOPIC.saved-N or TOPIC.kept-N, with the first N from `least` on that is
// free.
std::string side_topic_name(std::string_view topic, std::string_view kind, int64_t least,
                            const std::function<bool(const std::string&)>& exists);
// Returns up to which offset the other cluster cannot give back the records that the partition loses.
Offset kept_until(Offset common, bool is_cut, Offset trimmed, Offset lacking);
// Returns why the brokers cannot carry out an order, or an empty text if they can.
std::string why_no_failbacks(const control::Image& image);

}  // namespace tributary::link
