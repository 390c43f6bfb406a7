// Connects the rows of the API table to their functions: decodes the request and answers in one of three
// ways.
#pragma once
#include <memory>
#include <utility>

#include "api/services.h"
#include "partitions/partition_manager.h"
#include "shard/request.h"
#include "shard/shard.h"
#include "tributary/wire/reader.h"

namespace tributary::broker {

// The function answers by itself, now or later: void(RequestPtr, Message&). The message's views point into
// the request's frame.
template <typename Message, auto kFunction>
void handle(RequestPtr request) {
  Message message;
  wire::Reader reader(request->body());
  if (!message.decode(reader, request->version())) return request->reject_malformed();
  kFunction(std::move(request), message);
}

// Like handle(), for requests that may wait for a long time.
template <typename Message, auto kFunction>
void park(RequestPtr request) {
  request->copy_out_of_input_chunk();
  handle<Message, kFunction>(std::move(request));
}

// The function returns the response: Response(Request&, const Message&).
template <typename Message, auto kFunction>
void answer(RequestPtr taken) {
  const RequestPtr request = std::move(taken);
  Message message;
  wire::Reader reader(request->body());
  if (!message.decode(reader, request->version())) return request->reject_malformed();
  request->respond(kFunction(*request, message));
}

// The function runs on the control thread: Response(Request&, const Message&). The image that its views may
// point into is kept until the response is encoded.
template <typename Message, auto kFunction>
void control(RequestPtr request) {
  auto message = std::make_shared<Message>();
  wire::Reader reader(request->body());
  if (!message->decode(reader, request->version())) return request->reject_malformed();
  Services& services = request->services();
  net::post(services.node.control, [&services, request = std::move(request), message]() mutable {
    auto response = kFunction(*request, *message);
    Shard& home = request->shard();
    home.post([request = std::move(request), message = std::move(message),
               image = services.partitions.manager->image(),
               response = std::move(response)] { request->respond(response); });
  });
}

}  // namespace tributary::broker
