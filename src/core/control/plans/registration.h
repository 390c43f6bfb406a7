// The records with which a cluster begins, and the record with which a broker begins.
#pragma once
#include "image/record_versions.h"
#include "plans/operation.h"
#include "tributary/wire/messages/broker_registration.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {

// Returns the first records of a new cluster, in one metadata transaction like Kafka's: the records that the
// directory was formatted with, or else kNewClusterMetadataVersion and `elr_level`. With ELR, they also set
// min.insync.replicas for the whole cluster, because all brokers have to agree on it.
RecordList bootstrap_records(std::span<const std::string> formatted, int16_t elr_level,
                             std::string_view min_insync_replicas, bool heals = false);
// Returns the registration of a fenced broker, without its epoch. Its views point into the request.
wire::metadata::RegisterBrokerRecord registration_record(const wire::BrokerRegistrationRequest& request,
                                                         const RecordVersions& versions);

}  // namespace tributary::control
