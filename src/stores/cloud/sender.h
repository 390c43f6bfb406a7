// Sends the requests of calls, counts them, and repeats those that may succeed later. Any thread.
#pragma once
#include "tributary/cloud/client.h"
#include "tributary/http/connections.h"
#include "tributary/http/delays.h"

namespace tributary::cloud {

class Sender {
 public:
  struct Outcome {
    Result<http::Answer> answer;  // a success, or an error that names the call
    bool was_repeated = false;
  };

  Sender(Api& api, const TransportOptions& options);

  Outcome send(const Call& call);
  // Puts the verb, the bucket and the key before the message of an error.
  Error named(const Call& call, const Error& error) const;

  const Api& api() const { return api_; }
  http::Delays& delays() { return delays_; }
  const ClientProbe& probe() const { return probe_; }

 private:
  using Attempt = tl::expected<http::Answer, Failure>;

  Result<http::Answer> repeat(const Call& call, bool& was_repeated);
  Attempt attempt(const Call& call, const Result<SignedRequest>& request, Time now, http::Deadline deadline);
  Result<http::Answer> exchange(const http::Request& request, http::Deadline deadline);

  Api& api_;
  const TransportOptions options_;
  ClientProbe probe_;
  http::Delays delays_;
  http::Connections connections_;
};

}  // namespace tributary::cloud
