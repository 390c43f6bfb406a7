#include "tributary/http/connection.h"

#include <fmt/format.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>

#include "tributary/base/assert.h"
#include "tributary/base/text.h"

namespace tributary::http {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr uint64_t kLargestErrorBody = 64 << 10;
constexpr long kBufferBytes = 512 << 10;      // a system call for each 16 KiB costs more than the copies
constexpr uint64_t kMostReserved = 64 << 20;  // a server may announce any length
constexpr int kSliceMs = 50;                  // how soon a cancelled exchange ends
constexpr curl_off_t kLeastTransferBytes = 64 << 10;

// A proxy may have taken the last megabytes of an upload long before the store gets them.
milliseconds time_in_proxies(size_t content_bytes) {
  constexpr size_t kMostBuffered = 6 << 20, kLeastBytesPerMs = 128;
  return milliseconds(std::min(content_bytes, kMostBuffered) / kLeastBytesPerMs);
}

int note_socket(void* place, curl_socket_t socket, curlsocktype) {
  *static_cast<curl_socket_t*>(place) = socket;
  return CURL_SOCKOPT_OK;
}

CURL* new_easy() {
  static const CURLcode initialised = curl_global_init(CURL_GLOBAL_DEFAULT);
  return initialised == CURLE_OK ? curl_easy_init() : nullptr;
}

// The lines of a request's header, as curl takes them.
class HeaderLines {
 public:
  explicit HeaderLines(const Headers& headers) {
    for (const auto& [name, value] : headers) add(fmt::format("{}: {}", name, value));
    // Removes headers that curl would add to a PUT. A store that does not know Expect delays each request.
    add("Expect:");
    if (!headers.contains("content-type")) add("Content-Type:");
  }
  HeaderLines(const HeaderLines&) = delete;
  HeaderLines& operator=(const HeaderLines&) = delete;
  ~HeaderLines() { curl_slist_free_all(lines_); }

  const curl_slist* get() const { return lines_; }

 private:
  void add(const std::string& line) { lines_ = curl_slist_append(lines_, line.c_str()); }

  curl_slist* lines_ = nullptr;
};

// The data that an exchange has received so far.
struct Receiver {
  CURL* easy;
  uint64_t largest_answer;
  Answer answer;
  bool is_full = false;

  // Called by curl. If it returns another number than the size of the piece, the exchange ends.
  static size_t take(const char* piece, size_t, size_t size, void* receiver) {
    return static_cast<Receiver*>(receiver)->append({piece, size}) ? size : CURL_WRITEFUNC_ERROR;
  }
  bool append(std::string_view piece) {
    curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &answer.status);
    const uint64_t limit = answer.is_success() ? largest_answer : kLargestErrorBody;
    if (answer.body.empty()) reserve(limit);
    const ByteView bytes = as_bytes(piece.substr(0, limit - answer.body.size()));
    answer.body.insert(answer.body.end(), bytes.begin(), bytes.end());
    is_full = bytes.size() < piece.size();
    return !is_full;
  }
  void reserve(uint64_t limit) {
    curl_off_t expected = 0;
    curl_easy_getinfo(easy, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &expected);
    answer.body.reserve(
        std::min({static_cast<uint64_t>(std::max<curl_off_t>(expected, 0)), limit, kMostReserved}));
  }
  void take_headers() {
    curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &answer.status);
    for (curl_header* at = nullptr; (at = curl_easy_nextheader(easy, CURLH_HEADER, -1, at)) != nullptr;)
      answer.headers[to_lower(at->name)] = at->value;
  }
};

// Notices when an exchange makes no progress: less than one byte per millisecond, which is 1 KB per second.
class StallWatch {
 public:
  explicit StallWatch(milliseconds timeout) : timeout_(timeout) {}

  bool is_stalled(curl_off_t bytes, steady_clock::time_point now, milliseconds grace) {
    if (bytes - bytes_ >= timeout_.count()) restart(bytes, now);
    return now - since_ >= timeout_ + grace;
  }
  void restart(curl_off_t bytes, steady_clock::time_point now) {
    bytes_ = bytes;
    since_ = now;
  }

 private:
  const milliseconds timeout_;
  curl_off_t bytes_ = 0;
  steady_clock::time_point since_ = steady_clock::now();
};

Error error_of(CURLcode code, const char* details) {
  const std::string text = *details != '\0' ? details : curl_easy_strerror(code);
  switch (code) {
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
      return {Errc::kInvalidArgument,
              text + ": check the endpoint's host name and the file with CA certificates"};
    case CURLE_URL_MALFORMAT:
    case CURLE_UNSUPPORTED_PROTOCOL:
      return {Errc::kInvalidArgument, text};
    default:
      return {Errc::kIo, text};
  }
}

}  // namespace

Connection::Connection(ConnectionOptions options)
    : options_(std::move(options)), multi_(curl_multi_init()), easy_(new_easy()) {
  TRIBUTARY_ASSERT(multi_ && easy_, "libcurl cannot be initialized");
}

void Connection::prepare(const Request& request) {
  CURL* const easy = easy_.get();
  curl_easy_reset(easy);
  const std::string url = request.origin + request.path + (request.query.empty() ? "" : "?") + request.query;
  curl_easy_setopt(easy, CURLOPT_URL, url.c_str());
  curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https");  // addresses may come from servers
  curl_easy_setopt(easy, CURLOPT_PATH_AS_IS, 1L);               // "a/../b" is the key of an object
  curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, request.method.c_str());
  if (request.method == "PUT" || request.method == "POST") {
    curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.content.size()));
    curl_easy_setopt(easy, CURLOPT_POSTFIELDS,
                     request.content.empty() ? "" : as_text(request.content).data());
  }
  if (request.negotiates) {
    curl_easy_setopt(easy, CURLOPT_HTTPAUTH, CURLAUTH_NEGOTIATE);
    curl_easy_setopt(easy, CURLOPT_USERPWD, ":");  // the Kerberos ticket names the user
  }
  curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1);
  curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, &note_socket);
  curl_easy_setopt(easy, CURLOPT_SOCKOPTDATA, &socket_);
  curl_easy_setopt(easy, CURLOPT_BUFFERSIZE, kBufferBytes);
  curl_easy_setopt(easy, CURLOPT_UPLOAD_BUFFERSIZE, kBufferBytes);
  curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(options_.connect_timeout.count()));
  curl_easy_setopt(easy, CURLOPT_USERAGENT, "tributary/" TRIBUTARY_VERSION);  // firewalls insist on one
  if (!options_.ca_file.empty()) {
    curl_easy_setopt(easy, CURLOPT_CAINFO, options_.ca_file.c_str());
    curl_easy_setopt(easy, CURLOPT_CAPATH, nullptr);  // or the system's authorities would count, too
  }
  if (!options_.use_proxy) curl_easy_setopt(easy, CURLOPT_NOPROXY, "*");
}

Result<Answer> Connection::exchange(const Request& request, Deadline deadline) {
  prepare(request);
  CURL* const easy = easy_.get();
  const HeaderLines lines(request.headers);
  curl_easy_setopt(easy, CURLOPT_HTTPHEADER, lines.get());
  Receiver receiver{easy, request.largest_answer, {}};
  curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, &Receiver::take);
  curl_easy_setopt(easy, CURLOPT_WRITEDATA, &receiver);
  std::array<char, CURL_ERROR_SIZE> details{};
  curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, details.data());

  curl_multi_add_handle(multi_.get(), easy);
  const auto code = run(deadline, request.content.size());
  receiver.take_headers();
  curl_multi_remove_handle(multi_.get(), easy);
  curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, nullptr);
  if (!code) return tl::unexpected(code.error());
  if (receiver.is_full && receiver.answer.is_success())
    return fail(
        Errc::kInvalidArgument,
        fmt::format("the response is larger than the {} bytes that were requested", request.largest_answer));
  if (*code != CURLE_OK && !receiver.is_full) return tl::unexpected(error_of(*code, details.data()));
  return std::move(receiver.answer);
}

// Returns curl's result, or why the exchange was ended early.
Result<CURLcode> Connection::run(Deadline deadline, size_t content_bytes) {
  StallWatch watch(options_.stall_timeout);
  for (int running = 1;;) {
    if (options_.cancelled && *options_.cancelled) return fail(Errc::kCancelled, "cancelled");
    curl_multi_perform(multi_.get(), &running);
    if (running == 0) break;
    const auto now = steady_clock::now();
    const bool is_upload = std::cmp_greater_equal(content_bytes, kLeastTransferBytes);
    const curl_off_t sent = number(CURLINFO_SIZE_UPLOAD_T) - (is_upload ? unacknowledged_bytes() : 0);
    const curl_off_t bytes = sent + number(CURLINFO_SIZE_DOWNLOAD_T);
    const bool is_transfer = options_.has_transfers && bytes >= kLeastTransferBytes;
    const bool has_sent_all = is_transfer && std::cmp_equal(sent, content_bytes);
    const bool is_connected = number(CURLINFO_PRETRANSFER_TIME_T) > 0;
    if (!is_connected) watch.restart(bytes, now);
    if (now >= deadline && !is_transfer) return fail(Errc::kIo, "timed out waiting for a response");
    if (watch.is_stalled(bytes, now, has_sent_all ? time_in_proxies(content_bytes) : milliseconds()))
      return fail(Errc::kIo, fmt::format("no progress for {} ms", options_.stall_timeout.count()));
    curl_multi_poll(multi_.get(), nullptr, 0, kSliceMs, nullptr);
  }
  int left = 0;
  return curl_multi_info_read(multi_.get(), &left)->data.result;
}

// The kernel takes megabytes at once, which a slow line needs many seconds for.
curl_off_t Connection::unacknowledged_bytes() const {
  int bytes = 0;
  return ::ioctl(socket_, SIOCOUTQ, &bytes) == 0 ? bytes : 0;
}

curl_off_t Connection::number(CURLINFO what) const {
  curl_off_t value = 0;
  curl_easy_getinfo(easy_.get(), what, &value);
  return value;
}

Result<Answer> ask_nearby(const std::string& method, const std::string& url, std::string_view header,
                          milliseconds timeout) {
  // The state of a busy Mesos agent has megabytes.
  Request request{.method = method, .origin = url, .largest_answer = 64 << 20};
  if (const size_t colon = header.find(':'); colon != std::string_view::npos)
    request.headers[std::string(header.substr(0, colon))] = trim(header.substr(colon + 1));
  return Connection({.connect_timeout = timeout, .stall_timeout = timeout, .use_proxy = false})
      .exchange(request, steady_clock::now() + timeout);
}

}  // namespace tributary::http
