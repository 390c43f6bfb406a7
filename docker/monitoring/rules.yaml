# Rules for Prometheus. Thresholds to begin with: a lag that is normal for a long line or a nightly load is not for others.
#
# tributary_node_info tells which nodes are one cluster, so Prometheus has to watch all of them. Names of nodes and clusters may repeat
# in other namespaces of Kubernetes; elsewhere that label is empty. topk keeps a join from failing if two targets have the same names.
groups:
  # All series of a node end when it does not answer. So these rules remember the nodes of the last day.
  - name: tributary-nodes
    rules:
      - alert: NodeDown
        expr: up{job="tributary"} == 0 or (up == 0 and on (job, namespace, instance) last_over_time(tributary_node_info[1d]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} does not answer Prometheus"
          description: >-
            Start it, and stop no other node. If it runs, Prometheus' page of targets says why it cannot read the admin port;
            until then no other alert of this node can fire
      - alert: ClusterDown
        expr: >-
          count by (namespace, region, cluster)
          (last_over_time(tributary_node_info[1d]) unless on (job, namespace, instance) tributary_node_info)
          unless on (namespace, region, cluster) tributary_node_info
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node of cluster {{ $labels.region }} {{ $labels.cluster }} answers Prometheus"
          description: >-
            Start the nodes, or repair the way from Prometheus to them. If the cluster was removed on purpose, silence this alert
            for a day
      - alert: NoClusterSeen
        expr: absent(tributary_node_info)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus gets metrics of no cluster of Tributary"
          description: "No other alert can fire. Start the nodes, or look at Prometheus' page of targets"
      - alert: BrokersNotWatched
        expr: >-
          max by (namespace, region, cluster) (kafka_controller_kafkacontroller_activebrokercount
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info))
          - count by (namespace, region, cluster) ((kafka_server_replicamanager_leadercount unless tributary_node_is_broker == 0)
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info)) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} brokers of cluster {{ $labels.region }} {{ $labels.cluster }} run, but Prometheus has no metrics of them"
          description: "Their alerts cannot fire. Add them to its targets; tributary broker list shows all brokers"
      - alert: NodeNotServing
        expr: kafka_server_kafkaserver_brokerstate != 3
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} has been starting or stopping for 15 minutes"
          description: "Its log and /readyz say what it waits for"

  - name: tributary-links
    rules:
      - alert: LinkDown
        expr: tributary_link_up == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} does not copy all its topics to {{ $labels.instance }}"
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
          summary: "Link {{ $labels.link }} cannot copy {{ $value }} partitions of {{ $labels.topic }}, and keeps trying"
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
          summary: "Link {{ $labels.link }} does not know how far {{ $value }} partitions of {{ $labels.topic }} are behind"
          description: >-
            They are paused or stopped, or their source does not answer. tributary link describe {{ $labels.link }} shows the reason
      # increase() alone overlooks the first value of a series, and what was counted while a node did not answer.
      - alert: LinkLostRecords
        expr: >-
          increase(tributary_link_lost_offsets_total[10m]) > 0
          or (tributary_link_lost_offsets_total > 0
          unless tributary_link_lost_offsets_total == last_over_time(tributary_link_lost_offsets_total[1h] offset 10m))
        labels: {severity: critical}
        annotations:
          summary: "The source of {{ $labels.topic }} deleted {{ $value }} offsets before link {{ $labels.link }} had them"
          description: >-
            These records are missing here. Raise retention.ms of the source's topic, so that it keeps records longer than a
            link can be interrupted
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
            Clients notice nothing yet. Start the brokers that tributary broker list shows as OFFLINE; if all run, a disk or
            the network is too slow
      - alert: UnderMinIsrPartitions
        expr: kafka_server_replicamanager_underminisrpartitioncount > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions led by {{ $labels.instance }} refuse acks=all"
          description: "Too few brokers have their records. Start the brokers that tributary broker list shows as OFFLINE"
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
          description: "The broker's log says which. Repair or replace it, and restart the broker"
      - alert: CorruptRecords
        expr: >-
          increase(tributary_log_corrupt_batches_total[10m]) > 0
          or (tributary_log_corrupt_batches_total > 0
          unless tributary_log_corrupt_batches_total == last_over_time(tributary_log_corrupt_batches_total[1h] offset 10m))
        labels: {severity: warning}
        annotations:
          summary: "A disk of {{ $labels.instance }} has returned other bytes than were written"
          description: "The broker's log names the segment, and it copies the records again if another replica has them. Check the disk"
      - alert: UncleanablePartitions
        expr: kafka_log_logcleanermanager_uncleanable_partitions_count > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot compact {{ $value }} partitions, so they keep growing"
          description: "The broker's log names them and the cause"

  - name: tributary-archive
    rules:
      - alert: ArchiveDown
        expr: tributary_archive_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write to the archive"
          description: "Brokers keep trying. tributary archive status shows the reason"
      - alert: ArchiveProblem
        expr: tributary_archive_problems{kind!~"store|upload|settings|hourly_source"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The archive has {{ $value }} problems of the kind {{ $labels.kind }} on {{ $labels.instance }}"
          description: "tributary archive status names the object and the cause"
      - alert: ArchiveBehind
        expr: tributary_archive_lag_seconds > 3600
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Records of {{ $labels.topic }} have waited {{ $value }} s for the archive"
          description: >-
            If the cluster were lost now, they would be lost with it; and disks fill up with records that only the archive
            should have. tributary archive status shows the reason
      - alert: HourlyFilesBehind
        expr: tributary_archive_hourly_lag_seconds > 3 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Hourly files of {{ $labels.topic }} lack records that are {{ $value }} s old"
          description: "Their hours have no _SUCCESS yet, so jobs wait. tributary archive status says what fails"
      - alert: HourlyFilesWaitForSource
        expr: tributary_archive_problems{kind="hourly_source"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The hours of {{ $value }} topics on {{ $labels.instance }} get no _SUCCESS, because a link lacks records"
          description: >-
            tributary archive status names the link. Bring its source back, or stop waiting for it with tributary link waive
      - alert: ArchiveLostRecords
        expr: >-
          increase(tributary_archive_lost_offsets_total[10m]) > 0
          or (tributary_archive_lost_offsets_total > 0
          unless tributary_archive_lost_offsets_total == last_over_time(tributary_archive_lost_offsets_total[1h] offset 10m))
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} deleted {{ $value }} offsets before they were archived"
          description: >-
            The archive has a gap there. Its log names the partitions. Raise retention.ms, or
            tributary.archive.max.waiting.bytes, so that brokers keep records for as long as the archive can fail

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
            No leader is elected, no topic created, and groups do not work. More than half of the controllers have to run
            and reach each other: start those that are down
      - alert: SeveralActiveControllers
        expr: >-
          sum by (namespace, region, cluster) (kafka_controller_kafkacontroller_activecontrollercount
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info)) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} nodes of cluster {{ $labels.region }} {{ $labels.cluster }} are active controllers"
          description: >-
            All but one of them are cut off from the others, or belong to a copy of the cluster. Run tributary -X BROKER quorum
            describe with a broker that your clients use, and stop the active controllers that it does not name as leader
      - alert: ControllersMissing
        expr: >-
          max by (namespace, region, cluster) (kafka_server_raft_metrics_number_of_voters
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info))
          - count by (namespace, region, cluster) (kafka_server_raft_metrics_current_state{state!="observer"}
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info)) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} controllers of cluster {{ $labels.region }} {{ $labels.cluster }} do not run"
          description: >-
            The cluster works while more than half of them run. tributary quorum describe shows which are silent: start
            them, or replace them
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
          summary: "Controller {{ $labels.instance }} lacks {{ $value }} records that others had two minutes ago"
          description: >-
            It cannot take over while it is behind. Its log says why it does not copy them: look at its disk and its
            connection to the other controllers
      - alert: RepeatedElections
        expr: >-
          max by (namespace, region, cluster) (changes(kafka_server_raft_metrics_current_epoch[10m])
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info)) > 3
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.region }} {{ $labels.cluster }} has elected a controller {{ $value }} times in 10 minutes"
          description: >-
            The controllers lose each other, or one of them hangs. Their logs say who gave up and why: look at the network,
            and at disks that are slow to sync
      - alert: NodeUnhealthy
        expr: tributary_health_problems{severity="unhealthy"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} has {{ $value }} problems of the kind {{ $labels.kind }}"
          description: "Stop no other node. tributary cluster health and the node's log name the cause and the next step"
      - alert: NodeNeedsAttention
        expr: tributary_health_problems{severity="warning", kind!~"archive_.*"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} has {{ $value }} warnings of the kind {{ $labels.kind }}"
          description: "Clients are served. tributary cluster health and the node's log name the cause and the next step"
      - alert: CertificateExpires
        expr: tributary_tls_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate {{ $labels.subject }} of node {{ $labels.instance }} expires within 30 days, or has expired"
          description: "Put a new one into {{ $labels.source }}. The node reloads it without a restart"
      - alert: CommittedRecordsTruncated
        expr: tributary_health_problems{kind="truncated_records"} > 0
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} has truncated {{ $value }} logs, because their leader lacks records"
          description: >-
            The node keeps the records for log.truncated.retention.ms. tributary cluster health names the folders, and says which
            records to send again with tributary topic resend
      - alert: BrokersOffline
        expr: >-
          max by (namespace, region, cluster) (kafka_controller_kafkacontroller_fencedbrokercount
          * on (job, namespace, instance) group_left (region, cluster) topk by (job, namespace, instance) (1, tributary_node_info)) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} brokers of cluster {{ $labels.region }} {{ $labels.cluster }} do not run, or cannot reach the controllers"
          description: >-
            Others lead their partitions. tributary broker list shows them as OFFLINE: start them, replace them, or remove
            them with tributary broker decommission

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
            Consumers with read_committed get no later records. tributary txn list -t {{ $labels.topic }} names the
            transactional id, and tributary txn abort ends the transaction
      - alert: ConsumerGroupBehind
        expr: tributary_consumergroup_lag_seconds{consumergroup!~"console-consumer-.*|console-share-consumer"} > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.consumergroup }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}"
          description: "tributary group describe shows its members and partitions. Delete the group if nobody uses it any more"
      # It looks back, because a running consumer soon commits a later offset.
      - alert: ConsumerLostRecords
        expr: max_over_time(tributary_consumergroup_deleted_unread_offsets{consumergroup!~"console-consumer-.*|console-share-consumer"}[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} offsets of {{ $labels.topic }} were deleted before group {{ $labels.consumergroup }} has read them"
          description: >-
            tributary group describe names them, and tributary replay can fetch them from the archive. Raise retention.ms or add
            consumers. Delete the group if nobody uses it any more
      - alert: ConsumerLagUnknown
        expr: tributary_consumergroup_lag_unknown_partitions > 0 or tributary_consumergroup_lag_incomplete > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} cannot measure the whole lag of its groups {{ $labels.consumergroup }}"
          description: >-
            If a group is named, tributary group describe shows the partitions without a leader, or with an offset beyond the
            end. Otherwise raise group.lag.max.offsets.per.partition, or delete unused groups
