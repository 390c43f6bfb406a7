// Shared by the HTTP server and the HTTP client. They pass received bytes to Beast's parser themselves,
// because Beast's own read and write operations take half a minute to compile.
#pragma once
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <string>

namespace tributary::admin {

// Gives `parser` the bytes in `received`, and removes those that it took. If it is not done after that, it
// needs more bytes.
template <bool is_request>
boost::system::error_code parse(boost::beast::http::basic_parser<is_request>& parser, std::string& received) {
  boost::system::error_code error;
  if (!received.empty()) received.erase(0, parser.put(boost::asio::buffer(received), error));
  return error == boost::beast::http::error::need_more ? boost::system::error_code() : error;
}

}  // namespace tributary::admin
