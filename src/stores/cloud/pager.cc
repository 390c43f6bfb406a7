#include "pager.h"

#include <fmt/format.h>

namespace tributary::cloud {
namespace {

constexpr size_t kFewestEntries = 100;
constexpr size_t kMostBookmarks = 10'000;
// A bucket with versions sends an empty page for each thousand deleted objects.
constexpr size_t kIdlePagesWorthTelling = 100, kMostIdlePages = 10'000;

// The page must be sorted. Returns "" if it is empty.
std::string first_of(const Page& page) {
  if (page.objects.empty()) return page.prefixes.empty() ? "" : page.prefixes.front();
  return page.prefixes.empty() ? page.objects.front().key
                               : std::min(page.objects.front().key, page.prefixes.front());
}

const std::string* outside_of(const std::string& prefix, const Page& page) {
  for (const StoredObject& object : page.objects)
    if (!object.key.starts_with(prefix)) return &object.key;
  for (const std::string& name : page.prefixes)
    if (!name.starts_with(prefix)) return &name;
  return nullptr;
}

}  // namespace

void Bookmarks::add(const ListRequest& request, const std::string& first_key, const std::string& token) {
  const Lock lock(mutex_);
  if (tokens_.size() >= kMostBookmarks) tokens_.clear();
  tokens_[{request.prefix, request.delimiter, first_key}] = token;
}

std::string Bookmarks::find(const ListRequest& request) const {
  const Lock lock(mutex_);
  const auto behind = tokens_.upper_bound({request.prefix, request.delimiter, request.after});
  if (behind == tokens_.begin()) return "";
  const auto& [place, token] = *std::prev(behind);
  return std::get<0>(place) == request.prefix && std::get<1>(place) == request.delimiter ? token : "";
}

void Bookmarks::clear() {
  const Lock lock(mutex_);
  tokens_.clear();
}

Pager::Pager(Sender& sender, Bookmarks& bookmarks, const ListRequest& request)
    : sender_(sender),
      bookmarks_(bookmarks),
      call_{.verb = Verb::kList, .listing = request, .token = bookmarks.find(request)},
      delay_(sender.delays()),
      last_(request.after) {}

Result<Listing> Pager::run() {
  const size_t enough = std::min(kFewestEntries, static_cast<size_t>(call_.listing.max_keys));
  while (true) {
    TRIBUTARY_ASSIGN(Page page, fetch());
    const bool has_advanced = take(page);
    listing_.is_complete = page.is_complete;
    if (page.is_complete || listing_.objects.size() + listing_.prefixes.size() >= enough)
      return std::move(listing_);
    if (has_advanced)
      idle_tokens_.clear();
    else
      TRIBUTARY_TRY(check_idle_page(page));
    if (page.token.empty()) call_.listing.after = last_;
    call_.token = std::move(page.token);
  }
}

Result<Page> Pager::fetch() {
  const auto answer = sender_.send(call_).answer;
  if (!answer) {
    if (!call_.token.empty()) bookmarks_.clear();  // The token may have expired.
    return tl::unexpected(answer.error());
  }
  auto page = sender_.api().parse_page(answer->body);
  if (!page) return tl::unexpected(sender_.named(call_, page.error()));
  std::ranges::sort(page->objects, {}, &StoredObject::key);
  std::ranges::sort(page->prefixes);
  if (const std::string* stranger = outside_of(call_.listing.prefix, *page))
    return tl::unexpected(sender_.named(
        call_, {Errc::kInvalidArgument,
                fmt::format("the store lists '{}', which does not begin with this prefix", *stranger)}));
  return page;
}

// Moves the new entries of a page into the listing. Returns false if there are none.
bool Pager::take(Page& page) {
  const ListRequest& request = call_.listing;
  if (const std::string first = first_of(page); !first.empty()) {
    ignores_start_ = ignores_start_ || first < request.after;
    if (ignores_start_ && !call_.token.empty()) bookmarks_.add(request, first, call_.token);
  }
  const std::string before = last_;
  const auto accept = [&](const std::string& key) {
    if (key <= before) return false;
    last_ = std::max(last_, key);
    return true;
  };
  for (StoredObject& object : page.objects)
    if (accept(object.key)) listing_.objects.push_back(std::move(object));
  for (std::string& prefix : page.prefixes)
    if (accept(prefix)) listing_.prefixes.push_back(std::move(prefix));
  return last_ != before;
}

Status Pager::check_idle_page(const Page& page) {
  const auto error = [&](std::string text) { return sender_.named(call_, {Errc::kIo, std::move(text)}); };
  if (page.token.empty())
    return tl::unexpected(
        error("the store reports more objects, but returns neither objects nor a continuation token"));
  if (!idle_tokens_.insert(page.token).second)
    return tl::unexpected(error("the store repeats a continuation token, so the listing would never end"));
  if (idle_tokens_.size() < kIdlePagesWorthTelling) return {};
  const Error idle =
      error(fmt::format("the store has sent {} pages without a new object; if the bucket has versions, let "
                        "it expire delete markers",
                        idle_tokens_.size()));
  if (idle_tokens_.size() >= kMostIdlePages) return tl::unexpected(idle);
  delay_.set(idle.message);
  return {};
}

}  // namespace tributary::cloud
