// Forwards a request to the active controller, without the items that this broker has answered itself.
#pragma once
#include "api/services.h"
#include "cluster/remote_controller.h"
#include "security/denied_items.h"
#include "shard/shard.h"
#include "tributary/control/tiered_requests.h"
#include "tributary/wire/api_versions_table.h"

namespace tributary::broker {

// Apache Kafka's controllers do not say which of their settings is missing.
template <typename Item>
void name_tiering_setting(Item& item, wire::Arena& arena) {
  if constexpr (requires { item.error_message; }) {
    if (item.error_message.value_or("").starts_with("Tiered Storage functionality is disabled"))
      item.error_message = arena.keep(fmt::format(
          "{} Set remote.log.storage.system.enable=true on the controllers.", *item.error_message));
  }
}

template <typename Message>
void forward_message(RequestPtr request, const Message& message, RemoteController::Then then = nullptr) {
  wire::Writer frame;
  request->header().encode(
      frame, wire::request_header_version(static_cast<int16_t>(request->api().key), request->version()));
  message.encode(frame, request->version());
  RemoteController& controller = *request->services().cluster.remote_controller;
  controller.forward(std::move(request), frame.buffer(), std::move(then));
}

// The client gets the controller's response to `rest`, with the items of `own` in front.
template <typename Message, typename Response>
void forward_rest(RequestPtr request, const Message& rest, Response own) {
  if (!has_items(rest) && has_items(own)) return request->respond(own);
  forward_message(std::move(request), rest, [own = std::move(own)](Request& asked, ByteView body) mutable {
    Response of_controller;
    wire::Reader reader(body);
    if (!of_controller.decode(reader, asked.version()))
      return asked.close_connection("the controller's response is malformed");
    if (is_under_kafkas_controllers(asked.shard())) {
      for (auto& item : items_of(of_controller)) name_tiering_setting(item, asked.arena());
    }
    std::swap(items_of(own), items_of(of_controller));
    asked.respond(joined(std::move(of_controller), std::move(own)));
  });
}

// Removes the topics from the message that Apache Kafka's controllers would give a replica that cannot read
// the archive. Returns the response for them.
template <typename Message>
auto refuse_tiered(Request& request, Message& message) {
  using Response = decltype(control::refuse_tiered(*request.shard().image(), message, request.arena()));
  if (!is_under_kafkas_controllers(request.shard())) return Response{};
  return control::refuse_tiered(*request.shard().image(), message, request.arena());
}

}  // namespace tributary::broker
