// Topics with remote.storage.enable have replicas only on brokers that can read the archive. Apache Kafka's
// cannot.
#pragma once
#include <span>

#include "image/config_view.h"
#include "plans/operation.h"
#include "plans/placement.h"

namespace tributary::control {

// Takes a value of remote.storage.enable as a client has typed it.
bool enables_archive(std::string_view value);
// `configs` are the topic's, or null.
bool needs_archive(const ConfigMap* configs);
// Checks the brokers that are to have replicas of such a topic.
Checked<void> check_archive_readers(const Image& image, const ConfigMap* configs,
                                    std::span<const NodeId> replicas);
Checked<void> check_archive_readers(const Image& image, const ConfigMap* configs, const TopicImage& topic);
// Returns those that may have replicas of the topic. Changes the order of `brokers`.
std::span<placement::Broker> archive_readers(const ConfigMap* configs, std::span<placement::Broker> brokers);

}  // namespace tributary::control
