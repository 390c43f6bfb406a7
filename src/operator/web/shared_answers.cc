#include "shared_answers.h"

namespace tributary::web {
namespace {

constexpr size_t kBytesOfEntry = 4 << 10;  // more than it needs, so that there are few of them

}  // namespace

admin::HttpResponse SharedAnswers::get(const std::string& question, std::chrono::milliseconds lifetime,
                                       const std::function<admin::HttpResponse()>& make) {
  std::promise<admin::HttpResponse> promise;
  Lock lock(mutex_);
  std::shared_ptr<Entry>& slot = entries_[question];
  const bool is_mine = !slot || slot->expires <= now_();
  if (is_mine) slot = std::make_shared<Entry>(Entry{promise.get_future().share()});
  const std::shared_ptr<Entry> entry = slot;
  lock.unlock();
  if (is_mine) {
    promise.set_value(make());
    keep(question, entry, lifetime);
  }
  return entry->answer.get();
}

void SharedAnswers::keep(const std::string& question, const std::shared_ptr<Entry>& entry,
                         std::chrono::milliseconds lifetime) {
  const Lock lock(mutex_);
  const Time now = now_();
  entry->bytes = kBytesOfEntry + question.size() + entry->answer.get().body.size();
  size_t bytes = 0;
  for (const auto& [asked, kept] : entries_) bytes += kept->expires > now ? kept->bytes : 0;
  entry->expires = bytes <= kMostKeptBytes ? now + lifetime : now;
  std::erase_if(entries_, [&](const auto& kept) { return kept.second->expires <= now; });
}

void SharedAnswers::forget() {
  const Lock lock(mutex_);
  entries_.clear();
}

}  // namespace tributary::web
