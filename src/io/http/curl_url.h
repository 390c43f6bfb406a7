// libcurl's parser of URLs, which also reads the addresses of all requests.
#pragma once
#include <curl/curl.h>

#include <memory>
#include <string>

namespace tributary::http {

class CurlUrl {
 public:
  // A relative text is resolved against the address so far.
  bool go_to(const std::string& text) {
    return text.find('\0') == std::string::npos &&
           curl_url_set(handle_.get(), CURLUPART_URL, text.c_str(), CURLU_PATH_AS_IS) == CURLUE_OK;
  }
  std::string part(CURLUPart which) const {
    char* text = nullptr;
    if (curl_url_get(handle_.get(), which, &text, 0) != CURLUE_OK) return "";
    std::string copy = text;
    curl_free(text);
    return copy;
  }
  void remove(CURLUPart which) { curl_url_set(handle_.get(), which, nullptr, 0); }

 private:
  const std::unique_ptr<CURLU, void (*)(CURLU*)> handle_{curl_url(), curl_url_cleanup};
};

}  // namespace tributary::http
