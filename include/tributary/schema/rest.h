// The registry's REST API, without IO. It answers a request from the store, and says which records must be
// appended first. They may only be appended if nothing else was since the store was read. Any thread.
#pragma once
#include <functional>
#include <map>

#include "tributary/schema/choice.h"
#include "tributary/schema/parse_cache.h"
#include "tributary/schema/service.h"

namespace tributary::schema {

inline constexpr size_t kLongestBody = 4 * kLongestSchema;

struct Request {
  std::string method;
  std::vector<std::string> path;  // decoded, like the query
  std::map<std::string, std::string, std::less<>> query = {};
  std::string_view body = {};

  // True if the answer changes only when a schema is deleted for good.
  bool asks_for_one_schema() const;
};

enum class Right : uint8_t { kList, kRead, kWrite, kDelete, kConfigure };

// What a caller may do with subjects. An empty subject stands for the default context.
class Rights {
 public:
  virtual ~Rights() = default;
  virtual bool has(Right right, std::string_view subject) const = 0;
  // Notes that the caller was refused, and returns what it lacks.
  virtual std::string deny(Right right, std::string_view subject) const = 0;
};

struct Site {
  std::string cluster_id, version;
  int32_t id_range = 0;
  OriginsOf origins_of = [](std::string_view) { return std::vector<Origin>(); };
  int incompatible_code = 409;
};

struct Outcome {
  Reply reply;
  std::vector<Record> records = {};
  std::string change = {};  // for the log, if there are records
};

// `topic_id` is that of _schemas.
Outcome answer(const Request& request, const Rights& rights, const Site& site, const Store& store,
               std::string_view topic_id, ParseCache& cache);

// The first three digits of `code` are the status.
Reply error_reply(int code, std::string_view message);

// The codes that others than the routes send.
inline constexpr int kBadRequest = 400, kNoLogin = 40101, kDenied = 40301, kNotPermitted = 42205,
                     kTooLarge = 42209, kStoreFailed = 50001, kTimedOut = 50002;

}  // namespace tributary::schema
