# Alerting rules for Prometheus. The thresholds are starting points: normal lag depends on the distance and on the workload.
#
# tributary_node_info shows which nodes form a cluster, so Prometheus must scrape all of them. Node and cluster names may repeat
# across Kubernetes namespaces; elsewhere that label is empty. topk keeps a join from failing if two targets have the same names.
groups:
  # A node's series disappear when it cannot be scraped, so these rules consider all nodes seen in the last day.
  - name: tributary-nodes
    rules:
      - alert: NodeDown
        expr: up{job="tributary"} == 0 or (up == 0 and on (job, namespace, instance) last_over_time(tributary_node_info[1d]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot scrape node {{ $labels.instance }}"
          description: >-
            Start the node, and do not stop any other node. If it is running, the Targets page of Prometheus shows why the admin
            port cannot be scraped. Until then, no other alert for this node can fire
      - alert: ClusterDown
        expr: >-
          count by (namespace, region, cluster)
          (last_over_time(tributary_node_info[1d]) unless on (job, namespace, instance) tributary_node_info)
          unless on (namespace, region, cluster) tributary_node_info
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus cannot scrape any node of cluster {{ $labels.region }} {{ $labels.cluster }}"
          description: >-
            Start the nodes, or fix the network between Prometheus and the nodes. If the cluster was removed on purpose, silence
            this alert for a day
      - alert: NoClusterSeen
        expr: absent(tributary_node_info)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus has no metrics from any Tributary cluster"
          description: "No other alert can fire. Start the nodes, or check the Targets page of Prometheus"
      - alert: BrokersNotWatched
        expr: >-
          max by (namespace, region, cluster) (kafka_controller_kafkacontroller_activebrokercount
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info))
          - count by (namespace, region, cluster) ((kafka_server_replicamanager_leadercount unless tributary_node_is_broker == 0)
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info)) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $value }} brokers of cluster {{ $labels.region }} {{ $labels.cluster }} are running, but Prometheus does not scrape
            them
          description: >-
            Alerts for these brokers cannot fire. Add them to the targets of Prometheus; tributary broker list shows all brokers
      - alert: NodeNotServing
        expr: kafka_server_kafkaserver_brokerstate != 3
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} has been starting or stopping for 15 minutes"
          description: "The node's log and /readyz show what it is waiting for"

  - name: tributary-links
    rules:
      - alert: LinkDown
        expr: tributary_link_up == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} is not copying all of its topics to {{ $labels.instance }}"
          description: "tributary link describe {{ $labels.link }} shows the reason"
      - alert: LinkPartitionFailed
        expr: tributary_link_failed_partitions > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Link {{ $labels.link }} has stopped copying {{ $value }} partitions of {{ $labels.topic }}"
          description: "An operator has to decide how to continue; tributary link describe {{ $labels.link }} shows the reason"
      - alert: LinkPartitionStalled
        expr: tributary_link_stalled_partitions > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} cannot copy {{ $value }} partitions of {{ $labels.topic }} and is retrying"
          description: "tributary link describe {{ $labels.link }} shows the reason"
      - alert: LinkBehind
        expr: tributary_link_lag_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.topic }} is {{ $value }} s behind its source (link {{ $labels.link }})"
          description: >-
            The brokers or the connection to the source are too slow. tributary link describe {{ $labels.link }} shows the lag
            of each partition
      - alert: LinkLagUnknown
        expr: tributary_link_lag_unknown_partitions > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} cannot measure the lag of {{ $value }} partitions of {{ $labels.topic }}"
          description: >-
            The partitions are paused or stopped, or the source cluster is unresponsive. tributary link describe {{ $labels.link }}
            shows the reason
      # increase() alone misses the first value of a series, and increments while a node could not be scraped.
      - alert: LinkLostRecords
        expr: >-
          increase(tributary_link_lost_offsets_total[10m]) > 0
          or (tributary_link_lost_offsets_total > 0
          unless tributary_link_lost_offsets_total == last_over_time(tributary_link_lost_offsets_total[1h] offset 10m))
        labels: {severity: critical}
        annotations:
          summary: "The source of {{ $labels.topic }} deleted {{ $value }} offsets before link {{ $labels.link }} copied them"
          description: >-
            These records are missing in this cluster. Raise retention.ms of the source topic, so that it exceeds the longest
            expected outage of the link
      - alert: LinkTopicRefused
        expr: tributary_link_refused_topics > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} cannot copy {{ $value }} topics"
          description: "tributary link describe {{ $labels.link }} shows the reasons"

  - name: tributary-brokers
    rules:
      - alert: UnderReplicatedPartitions
        expr: kafka_server_replicamanager_underreplicatedpartitions > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions led by {{ $labels.instance }} have replicas that are out of sync"
          description: >-
            Clients are not affected yet. Start the brokers that tributary broker list shows as OFFLINE. If all brokers are running,
            a disk or the network is too slow
      - alert: UnderMinIsrPartitions
        expr: kafka_server_replicamanager_underminisrpartitioncount > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions led by {{ $labels.instance }} reject writes with acks=all"
          description: "The ISR is smaller than min.insync.replicas. Start the brokers that tributary broker list shows as OFFLINE"
      - alert: OfflinePartitions
        expr: kafka_controller_kafkacontroller_offlinepartitionscount > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader: clients can neither read nor write them"
          description: "tributary cluster health lists them. Start the brokers that have their replicas"
      - alert: OfflineLogDirectory
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A disk of {{ $labels.instance }} has failed"
          description: "The broker's log shows which log directory is offline. Repair or replace the disk, and restart the broker"
      - alert: CorruptRecords
        expr: >-
          increase(tributary_log_corrupt_batches_total[10m]) > 0
          or (tributary_log_corrupt_batches_total > 0
          unless tributary_log_corrupt_batches_total == last_over_time(tributary_log_corrupt_batches_total[1h] offset 10m))
        labels: {severity: warning}
        annotations:
          summary: "A disk of {{ $labels.instance }} has returned corrupt data"
          description: >-
            The broker's log shows the segment. The broker copies the records again if another replica has them. Check the disk
      - alert: UncleanablePartitions
        expr: kafka_log_logcleanermanager_uncleanable_partitions_count > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot compact {{ $value }} partitions, so they keep growing"
          description: "The broker's log shows the partitions and the cause"

  - name: tributary-archive
    rules:
      - alert: ArchiveDown
        expr: tributary_archive_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write to the archive"
          description: "The broker keeps retrying. tributary archive status shows the reason"
      - alert: ArchiveProblem
        expr: tributary_archive_problems{kind!~"store|upload|settings|hourly_source"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The archive has {{ $value }} problems of the kind {{ $labels.kind }} on {{ $labels.instance }}"
          description: "tributary archive status shows the object and the cause"
      - alert: ArchiveBehind
        expr: tributary_archive_lag_seconds > 3600
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Records of {{ $labels.topic }} have been waiting {{ $value }} s to be archived"
          description: >-
            If the cluster were lost now, these records could not be restored. Retention keeps them, so the disks
            fill up. tributary archive status shows the reason
      - alert: HourlyFilesBehind
        expr: tributary_archive_hourly_lag_seconds > 3 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The hourly files of {{ $labels.topic }} are {{ $value }} s behind"
          description: >-
            The affected hours have no _SUCCESS marker yet, so jobs that need them are waiting. tributary archive status shows the
            reason
      - alert: HourlyFilesWaitForSource
        expr: tributary_archive_problems{kind="hourly_source"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The hourly files of {{ $value }} topics on {{ $labels.instance }} get no _SUCCESS marker, because a link is missing
            records
          description: >-
            tributary archive status shows the link. Make its source cluster available again, or stop waiting for it with tributary
            link waive
      - alert: TableBehind
        expr: tributary_table_lag_seconds > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The Iceberg table of {{ $labels.topic }} is {{ $value }} s behind"
          description: "Queries do not see the newer records. tributary table list shows the state and the reason"
      - alert: ArchiveLostRecords
        expr: tributary_archive_unaccepted_lost_offsets > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} deleted {{ $value }} offsets before they were archived"
          description: >-
            The broker needed the disk space while uploads were failing. tributary archive status names the partitions and offsets.
            The alert lasts until you run tributary archive verify TOPIC --accept-gaps

  - name: tributary-controllers
    rules:
      - alert: NoActiveController
        expr: >-
          min by (namespace, region, cluster) (tributary_controller_silence_seconds
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info)) > 10
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Cluster {{ $labels.region }} {{ $labels.cluster }} has no active controller"
          description: >-
            Partition leaders cannot be elected, topics cannot be created, and consumer groups do not work. A majority of the
            controllers must be running and able to reach each other. Start the controllers that are down
      - alert: SeveralActiveControllers
        expr: >-
          sum by (namespace, region, cluster) (kafka_controller_kafkacontroller_activecontrollercount
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info)) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} nodes of cluster {{ $labels.region }} {{ $labels.cluster }} are active controllers"
          description: >-
            All but one of them are isolated by a network partition, or belong to a copy of the cluster. Run tributary -X BROKER
            quorum describe with a broker that your clients use, and stop the active controllers that it does not show as the leader
      - alert: ControllersMissing
        expr: >-
          max by (namespace, region, cluster) (kafka_server_raft_metrics_number_of_voters
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info))
          - count by (namespace, region, cluster) (kafka_server_raft_metrics_current_state{state!="observer"}
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info)) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} controllers of cluster {{ $labels.region }} {{ $labels.cluster }} are not running"
          description: >-
            The cluster works as long as a majority of the controllers is running. tributary quorum describe shows which are
            unresponsive. Start or replace them
      - alert: ControllerBehind
        expr: >-
          max by (namespace, region, cluster) (kafka_server_raft_metrics_log_end_offset offset 2m
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info))
          - on (namespace, region, cluster) group_right ()
          (kafka_server_raft_metrics_log_end_offset
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info)) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Controller {{ $labels.instance }} is missing {{ $value }} metadata records that others had two minutes ago"
          description: >-
            A lagging controller cannot become the active controller. Its log shows why it is not replicating. Check its disk and
            its connection to the other controllers
      - alert: RepeatedElections
        expr: >-
          max by (namespace, region, cluster) (changes(kafka_server_raft_metrics_current_epoch[10m])
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info)) > 3
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.region }} {{ $labels.cluster }} has elected a controller {{ $value }} times in 10 minutes"
          description: >-
            The controllers keep losing contact with each other, or one of them is unresponsive. Their logs show the reason for each
            election. Check the network, and look for disks that are slow to sync
      - alert: NodeUnhealthy
        expr: tributary_health_problems{severity="unhealthy"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} has {{ $value }} problems of the kind {{ $labels.kind }}"
          description: "Do not stop any other node. tributary cluster health and the node's log show the cause and the next step"
      - alert: NodeNeedsAttention
        expr: tributary_health_problems{severity="warning", kind!~"archive_.*"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} has {{ $value }} warnings of the kind {{ $labels.kind }}"
          description: "Clients are still being served. tributary cluster health and the node's log show the cause and the next step"
      - alert: CertificateExpires
        expr: tributary_tls_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate {{ $labels.subject }} of node {{ $labels.instance }} expires within 30 days, or has expired"
          description: "Put a new certificate in {{ $labels.source }}. The node reloads it without a restart"
      - alert: CommittedRecordsTruncated
        expr: tributary_health_problems{kind="truncated_records"} > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            Node {{ $labels.instance }} has truncated committed records from {{ $value }} logs, because the partition leader does
            not have them
          description: >-
            The node keeps the records until you delete them. tributary cluster health lists the directories, and the
            records to produce again with tributary topic resend
      - alert: BrokersOffline
        expr: >-
          max by (namespace, region, cluster) (kafka_controller_kafkacontroller_fencedbrokercount
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info)) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} brokers of cluster {{ $labels.region }} {{ $labels.cluster }} are down, or cannot reach the controllers"
          description: >-
            Other brokers now lead their partitions. tributary broker list shows them as OFFLINE. Start them, replace them, or
            remove them with tributary broker decommission

  - name: tributary-consumers
    rules:
      - alert: LastStableOffsetStalled
        expr: tributary_last_stable_offset_stalled_seconds > 300
        labels: {severity: warning}
        annotations:
          summary: >-
            Producer {{ $labels.producer_id }} has had a transaction open in {{ $labels.topic }}-{{ $labels.partition }}
            for {{ $value | humanizeDuration }}
          description: >-
            Consumers with read_committed cannot read later records. tributary txn list -t {{ $labels.topic }} shows the
            transactional ID, and tributary txn abort aborts the transaction
      - alert: ConsumerGroupBehind
        expr: tributary_consumergroup_lag_seconds{consumergroup!~"console-consumer-.*|console-share-consumer"} > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.consumergroup }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}"
          description: "tributary group describe shows the group's members and partitions. Delete the group if it is no longer used"
      # This rule looks back 10 minutes, because a running consumer soon commits a later offset.
      - alert: ConsumerLostRecords
        expr: max_over_time(tributary_consumergroup_deleted_unread_offsets{consumergroup!~"console-consumer-.*|console-share-consumer"}[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} offsets of {{ $labels.topic }} were deleted before group {{ $labels.consumergroup }} read them"
          description: >-
            tributary group describe lists the offsets, and tributary replay can fetch the records from the archive. Raise
            retention.ms or add consumers. Delete the group if it is no longer used
      - alert: ConsumerLagUnknown
        expr: tributary_consumergroup_lag_unknown_partitions > 0 or tributary_consumergroup_lag_incomplete > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} cannot measure the full lag of its consumer groups {{ $labels.consumergroup }}"
          description: >-
            If the alert shows a group, tributary group describe lists its partitions that have no leader, or an offset beyond the
            log end. Otherwise raise group.lag.max.offsets.per.partition, or delete unused groups
