// Makes one listing from as many pages as that takes. Stores may send short and empty pages, and some ignore
// where a listing is to begin.
#pragma once
#include <map>
#include <set>
#include <tuple>

#include "sender.h"
#include "tributary/base/mutex.h"

namespace tributary::cloud {

// Remembers the tokens of a store that cannot begin a listing at a key, so that not every listing reads all
// pages before its own. Any thread.
//
// A token is kept under the first key of the page that it has fetched, not under the last key of the page
// before: the token may point at that first key, and would skip objects that were stored between the two.
class Bookmarks {
 public:
  void add(const ListRequest& request, const std::string& first_key, const std::string& token);
  // Returns the token of the last known page that begins at or before `request.after`, or "".
  std::string find(const ListRequest& request) const;
  void clear();

 private:
  using Place = std::tuple<std::string, std::string, std::string>;  // prefix, delimiter, first key

  mutable Mutex mutex_;
  std::map<Place, std::string> tokens_ GUARDED_BY(mutex_);
};

class Pager {
 public:
  Pager(Sender& sender, Bookmarks& bookmarks, const ListRequest& request);

  Result<Listing> run();

 private:
  Result<Page> fetch();
  bool take(Page& page);
  Status check_idle_page(const Page& page);

  Sender& sender_;
  Bookmarks& bookmarks_;
  Call call_;
  http::Delays::Entry delay_;
  Listing listing_;
  std::string last_;                   // the greatest key or prefix so far, or `after`
  bool ignores_start_ = false;         // the store has sent keys from before `after`
  std::set<std::string> idle_tokens_;  // those of the pages since the last new key
};

}  // namespace tributary::cloud
