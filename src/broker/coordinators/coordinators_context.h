// The part of the shared context that this folder adds: the topic and the view of each kind of coordinator.
#pragma once
#include <list>

#include "coordinators/coordinator_topic.h"
#include "coordinators/shared_view.h"

namespace tributary::broker {

class Coordinators {
 public:
  struct Kind {
    Kind(PartitionsContext& context, const CoordinatorKind& kind);
    CoordinatorTopic topic;
    SharedView view;
  };

  explicit Coordinators(PartitionsContext& context) : context_(context) {}
  Kind& add(const CoordinatorKind& kind) {
    return kinds_.emplace_back(context_, kind);
  }  // before threads run

  // These call the function of the same name of each SharedView.
  Status check_directories();
  Status give_up();
  void follow(const control::Image& image);  // on the control thread
  void flush_soon();
  void finish();

  void on_cleaned(std::string_view topic);
  // A broker that has lost its coordinators to others would never try again by itself, and stay unready.
  void reopen_failed_views();
  bool has_closed_view() const;  // it could not be opened
  // Returns the end of a sentence that begins with "serving, but", or an empty text.
  std::string fault() const;
  void drop_handlers();

 private:
  PartitionsContext& context_;
  std::list<Kind> kinds_;
};

struct CoordinatorsContext : PartitionsContext {
  using PartitionsContext::PartitionsContext;
  Coordinators coordinators{*this};
};

}  // namespace tributary::broker
