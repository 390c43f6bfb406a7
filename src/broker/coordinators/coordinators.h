// The topic and the view of each kind of coordinator.
#pragma once
#include <list>

#include "coordinators/coordinator_topic.h"
#include "coordinators/shared_view.h"

namespace tributary::broker {

class Coordinators {
 public:
  struct Kind {
    Kind(PartitionService& partitions, const CoordinatorKind& kind);
    CoordinatorTopic topic;
    SharedView view;
  };

  explicit Coordinators(PartitionService& partitions) : partitions_(partitions) {}
  // Before threads run.
  Kind& add(const CoordinatorKind& kind) { return kinds_.emplace_back(partitions_, kind); }
  void start();

  // These call the function of the same name of each SharedView.
  Status check_directories();
  Status give_up();
  void follow(const control::Image& image);  // on the control thread
  void finish();

  void on_cleaned(std::string_view topic);
  bool has_closed_view() const;  // it could not be opened
  // Returns the end of a sentence that begins with "serving, but", or an empty text.
  std::string fault() const;
  void drop_handlers();

 private:
  PartitionService& partitions_;
  Node& node_ = partitions_.node;
  std::list<Kind> kinds_;
};

}  // namespace tributary::broker
