# Alert rules for Prometheus. They expect one scrape job for each cluster, under any name.
# Each "runbook" is a section of the manual: in /usr/share/doc/fastlog, or in docs/ of the source.
groups:
  - name: fastlog
    rules:
      # The coordinator's figure leaves out records that are deleted. Where it has none, the distance from the committed
      # offsets to the high watermarks stands in.
      - record: group:fastlog_lag:sum
        expr: |
          max by (job, group) (fastlog_group_lag_total)
          or sum by (job, group) (clamp_min(
            max by (job, topic, partition) (fastlog_partition_high_watermark)
            - on (job, topic, partition) group_right ()
            max by (job, group, topic, partition) (fastlog_group_committed_offset), 0))

      # The targets that are FastLog's. Under the manual's and the Helm chart's job names they count at once. In another
      # job a target counts from its first answer on, and the rule then remembers it through its own result.
      - record: node:fastlog_up
        expr: |
          up{job=~"fastlog(/.+)?"}
          or up and on (job, instance) (fastlog_ready or last_over_time(node:fastlog_up[1h]))

      - alert: FastLogDown
        expr: node:fastlog_up == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not respond."
          action: "Read 'journalctl -u fastlog' there, and start the node."
          runbook: faults.md#a-node-is-down

      # A node that service discovery does not list, such as a pending pod, has no "up" at all. The next three rules
      # notice that. This one remembers a cluster for a day, and also fires while it knows of none.
      - alert: FastLogClusterMissing
        expr: |
          group by (job) (last_over_time(node:fastlog_up[1d])) unless on (job) node:fastlog_up
          or absent_over_time(node:fastlog_up[1d])
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus finds no node of the cluster, so all other alerts stay silent."
          action: "Look for pending pods with 'kubectl get pods', and check Prometheus' service discovery."
          runbook: faults.md#a-node-is-down

      # While FastLogDown names a node, this rule and the next would only repeat it.
      - alert: FastLogBrokerMissing
        expr: max by (job) (fastlog_cluster_brokers_fenced) > 0 unless on (job) node:fastlog_up == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The cluster counts a broker as down."
          action: "Start the broker that 'fastlog cluster health' names, or unregister it if it was removed."
          runbook: faults.md#a-node-is-down

      # Prometheus renames the label "node" to "exported_node" if the target has such a label too.
      - alert: FastLogControllerMissing
        expr: |
          group by (job, voter) (fastlog_raft_voter)
          unless on (job, voter) label_replace(fastlog_build_info, "voter", "$1", "node", "(.+)")
          unless on (job, voter) label_replace(fastlog_build_info, "voter", "$1", "exported_node", "(.+)")
          unless on (job) node:fastlog_up == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus does not find controller {{ $labels.voter }}."
          action: "Start it if 'fastlog cluster health' names it. Otherwise add it to the cluster's scrape job."
          runbook: faults.md#a-node-is-down

      - alert: FastLogNotReady
        expr: fastlog_ready == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is not ready."
          action: "Read the reasons on the node's /health page."
          runbook: monitoring.md#health

      - alert: FastLogNoActiveController
        expr: sum by (job) (fastlog_controller_active) != 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The cluster does not have exactly one active controller, so alerts on partitions may stay silent."
          action: "Start the controllers that 'fastlog cluster health' names, and check the network between them."
          runbook: faults.md#no-controller-is-active

      # Without any active controller, the alert above says so once for all nodes.
      - alert: FastLogMetadataStale
        expr: fastlog_controller_silence_seconds > 10 unless on (job) sum by (job) (fastlog_controller_active) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} hears no controller, so its figures of the cluster are out of date."
          action: "Check the network between that node and the controllers, and the disk of its metadata log."
          runbook: faults.md#no-controller-is-active

      - alert: FastLogNodeSteppedBack
        expr: max by (job, kind) (max_over_time(fastlog_cluster_ailments[2m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A node has given up leadership: {{ $labels.kind }}."
          action: "Find the node with 'fastlog cluster health', and check its machine, network or disk."
          runbook: faults.md#failover

      - alert: FastLogQueueStuck
        expr: >-
          max_over_time(fastlog_queue_age_seconds{kind!~"upload|mirror-sync"}[1m]) > 5
          or max_over_time(fastlog_queue_age_seconds[1m]) > 300
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.kind }} queue '{{ $labels.queue }}' of {{ $labels.instance }} is held up."
          action: "Run 'fastlog cluster health', which says what it waits for, and since when."
          runbook: faults.md#work-is-stuck

      - alert: FastLogBacklogGrowing
        expr: fastlog_backlog_growth_bytes_per_second > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.kind }} backlog in {{ $labels.directory }} of {{ $labels.instance }} keeps growing."
          action: "Run 'fastlog cluster health', which says when it does harm. A journal volume often helps."
          runbook: faults.md#a-backlog-keeps-growing

      - alert: FastLogOfflinePartitions
        expr: max by (job) (fastlog_partitions_offline) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Partitions have no leader."
          action: "Start the brokers that 'fastlog topic describe --offline' names."
          runbook: faults.md#when-no-in-sync-replica-is-left

      - alert: FastLogUnderMinIsr
        expr: sum by (job) (fastlog_partitions_under_min_isr) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Partitions reject writes with acks=all."
          action: "Bring back the replicas that 'fastlog topic describe --under-min-isr' shows as missing."
          runbook: faults.md#a-node-is-down

      - alert: FastLogUnderReplicated
        expr: sum by (job) (fastlog_partitions_under_replicated) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Partitions have replicas that are not in sync."
          action: "Find the missing or slow broker with 'fastlog cluster health', and stop no other."
          runbook: faults.md#a-node-is-down

      # A counter may be above 0 at its first scrape, which increase() misses. So each rule on a counter also looks for
      # a new series. It looks back a day, so that a gap in the scrapes does not make an old series new.
      - alert: FastLogUncleanElection
        expr: |
          max by (job) (increase(fastlog_leader_elections_unclean_total[1h]) > 0
            or (fastlog_leader_elections_unclean_total > 0
              unless last_over_time(fastlog_leader_elections_unclean_total[1d] offset 1h)))
        labels:
          severity: critical
        annotations:
          summary: "A replica that was not in sync became leader."
          action: "Tell the owners of the topics that acknowledged records may be lost."
          runbook: faults.md#after-an-unclean-election

      - alert: FastLogReplicaRefusesLeader
        expr: fastlog_replicas_refusing > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A replica on {{ $labels.instance }} has committed records that its leader lacks."
          action: "Keep its files: 'fastlog cluster health' names the partition, and the node's log the offsets."
          runbook: faults.md#a-replica-refuses-its-leader

      - alert: FastLogReplicaDamaged
        expr: |
          increase(fastlog_replicas_damaged_total[1h]) > 0
          or (fastlog_replicas_damaged_total > 0
            unless last_over_time(fastlog_replicas_damaged_total[1d] offset 1h))
        labels:
          severity: warning
        annotations:
          summary: "A replica on {{ $labels.instance }} was found damaged or gone."
          action: "Check the disk, and see with 'fastlog cluster health' that the replica was fetched again."
          runbook: repair.md#repair

      - alert: FastLogCommittedRecordsCut
        expr: |
          increase(fastlog_truncations_unclean_total[1h]) > 0
          or (fastlog_truncations_unclean_total > 0
            unless last_over_time(fastlog_truncations_unclean_total[1d] offset 1h))
        labels:
          severity: critical
        annotations:
          summary: "A replica on {{ $labels.instance }} truncated committed records after an unclean election."
          action: "Save the folder with the truncated records, which the node's log names."
          runbook: faults.md#after-an-unclean-election

      - alert: FastLogLogDirectoryOffline
        expr: fastlog_log_directories_offline > 0
        labels:
          severity: critical
        annotations:
          summary: "A log directory of {{ $labels.instance }} is offline."
          action: "Repair or replace the disk that 'fastlog log-dirs' shows, then restart the broker."
          runbook: operations.md#failing-disks

      - alert: FastLogJournalOffline
        expr: fastlog_journal_offline > 0
        labels:
          severity: warning
        annotations:
          summary: "The journal volume of {{ $labels.instance }} has failed, so small writes are slower."
          action: "Repair or replace the device of log.flush.journal.dir, then restart the broker."
          runbook: operations.md#failing-disks

      - alert: FastLogDiskAlmostFull
        expr: fastlog_disk_free_bytes / fastlog_disk_size_bytes < 0.1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} has less than 10% free."
          action: "Free space with 'fastlog topic delete-records', or shorten retention."
          runbook: operations.md#full-disks

      - alert: FastLogDiskFillingUp
        expr: predict_linear(fastlog_disk_free_bytes[1h], 6 * 3600) < 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} will be full within six hours."
          action: "Find the growing topic with 'fastlog log-dirs --details', and set its retention.bytes."
          runbook: operations.md#full-disks

      - alert: FastLogSlowDisk
        expr: histogram_quantile(0.99, rate(fastlog_commit_seconds_bucket[5m])) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Group commits in {{ $labels.directory }} on {{ $labels.instance }} are slow."
          action: "Measure the disk with 'fastlog doctor', and move other writers off it."
          runbook: operations.md#failing-disks

      - alert: FastLogSlowProduce
        expr: |
          histogram_quantile(0.99, sum by (job, instance, le) (
            rate(fastlog_request_seconds_bucket{api="Produce",phase="total"}[5m]))) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Produce requests to {{ $labels.instance }} are slow."
          action: "See the dashboard's phases: remote is the disk or the followers, local is the CPU."
          runbook: faults.md#writes-are-slow

      - alert: FastLogConsumerLagGrowing
        expr: group:fastlog_lag:sum > 10000 and deriv(group:fastlog_lag:sum[15m]) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} is falling behind."
          action: "Look for stuck members with 'fastlog group describe', or add consumers."
          runbook: operations.md#consumer-groups

      - alert: FastLogTransactionStuck
        expr: fastlog_transaction_age_max_seconds > 1200
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A transaction on {{ $labels.instance }} holds up readers of committed records."
          action: "Find its producer with 'fastlog transaction list --state Ongoing'."
          runbook: faults.md#a-transaction-stays-open

      - alert: FastLogRecordsDamaged
        expr: |
          increase(fastlog_damage_found_total[1h]) > 0
          or (fastlog_damage_found_total > 0
            unless last_over_time(fastlog_damage_found_total[1d] offset 1h))
        labels:
          severity: warning
        annotations:
          summary: "Records on {{ $labels.instance }} were found damaged."
          action: "Check the disk. 'fastlog cluster events' names the offsets, and says whether they were repaired."
          runbook: repair.md#repair

      - alert: FastLogRepairWaiting
        expr: fastlog_damage_unrepaired > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Damaged records on {{ $labels.instance }} are not repaired."
          action: "'fastlog cluster health' says what they wait for."
          runbook: repair.md#a-repair-waits

      - alert: FastLogNoWholeCopy
        expr: fastlog_damage_lost > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No replica has an intact copy of damaged records on {{ $labels.instance }}."
          action: "Restore the segment from a backup, or skip the offsets with 'fastlog cluster skip-damage'."
          runbook: repair.md#when-no-intact-copy-is-left

      - alert: FastLogScrubOverdue
        expr: fastlog_scrub_overdue_seconds > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Scrubbing on {{ $labels.instance }} needs longer than its period."
          action: "Raise log.scrub.io.max.bytes.per.second or log.scrub.period.ms."
          runbook: repair.md#scrubbing

      - alert: FastLogFileDescriptorsLow
        expr: process_open_fds / process_max_fds > 0.9 and on (job, instance) fastlog_ready
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is running out of file descriptors."
          action: "Raise LimitNOFILE, or cap clients that leak connections with max.connections.per.ip."
          runbook: operations.md#file-descriptors-run-out

      - alert: FastLogClientStateHigh
        expr: fastlog_client_state_used_ratio > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Clients are filling the memory of {{ $labels.instance }}."
          action: "Run 'fastlog cluster health', which names the topic or group and the client."
          runbook: faults.md#clients-fill-the-memory

      - alert: FastLogWritesRefused
        expr: increase(fastlog_refused_writes_total[10m]) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses writes that their producers will not send again."
          action: "Run 'fastlog trouble', which names each client with its topic and error."
          runbook: monitoring.md#who-is-refused-or-slow

      - alert: FastLogCertificateExpiring
        expr: fastlog_certificate_remaining_seconds < 14 * 86400
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The certificate of listener {{ $labels.listener }} on {{ $labels.instance }} expires within 14 days."
          action: "Replace the file with a renewed one; if that is done, the node's log says why it was rejected."
          runbook: security.md#renew-a-certificate

      - alert: FastLogBalancingStuck
        expr: fastlog_balance_stuck > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Automatic balancing cannot replace a broker, relieve a disk or finish its plan."
          action: "Read the reason with 'fastlog cluster auto-balance status'."
          runbook: cluster.md#automatic-balancing

      - alert: FastLogRemoteStorageFailing
        expr: fastlog_remote_failing > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Tiered storage fails on {{ $labels.instance }}."
          action: "Read the cause with 'fastlog cluster health', and try the store with 'fastlog doctor'."
          runbook: tiered-storage.md#when-the-store-fails

      - alert: FastLogBackupOverdue
        expr: fastlog_remote_pending_overdue_seconds > 120
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "Records on {{ $labels.instance }} are older than segment.ms, and not in the object store."
          action: "'fastlog topic describe' shows their age. Look for an open transaction, a low quota or a slow store."
          runbook: tiered-storage.md#uploads-lag

      - alert: FastLogUploadsLagging
        expr: fastlog_remote_upload_lag_seconds > 900
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Segments on {{ $labels.instance }} wait for upload, and its disks keep them meanwhile."
          action: "'fastlog cluster health' names the partitions. Look for an open transaction or a slow store."
          runbook: tiered-storage.md#uploads-lag

      - alert: FastLogMirrorLagging
        expr: max by (job, mirror) (fastlog_mirror_lag_seconds) > 300
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Mirror {{ $labels.mirror }} is more than 5 minutes behind its source."
          action: "'fastlog mirror describe' says why. Catch up before the source's retention or compaction does."
          runbook: mirroring.md#when-a-partition-stops

      - alert: FastLogMirrorOutOfSync
        expr: >-
          max by (job, mirror) (fastlog_mirror_differences) > 0
          or max by (job, mirror) (fastlog_mirror_comparison_age_seconds) > 300
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The topics, configs, groups, ACLs or schemas of mirror {{ $labels.mirror }} are not in sync."
          action: "'fastlog mirror describe' names the differences."
          runbook: mirroring.md#in-sync

      - alert: FastLogMirrorFailed
        expr: max by (job, mirror) (fastlog_mirror_partitions{state="failed"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Partitions of mirror {{ $labels.mirror }} have stopped copying."
          action: "'fastlog mirror describe' says what to do. The copy keeps its records."
          runbook: mirroring.md#when-a-partition-stops

      - alert: FastLogTableFailing
        expr: max by (job, table) (fastlog_table_failing) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "Table {{ $labels.table }} is not being written."
          action: "'fastlog table describe' shows the error. The records wait in the topic."
          runbook: iceberg.md#when-a-table-stops

      - alert: FastLogTableNearRetention
        expr: max by (job, table) (fastlog_table_retention_warning) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Retention is about to delete records that table {{ $labels.table }} lacks."
          action: "Raise the topic's retention, or iceberg.writer.cpus."
          runbook: iceberg.md#when-a-table-stops

      - alert: FastLogTableGap
        expr: max by (job, table) (fastlog_table_gaps) > 0
        labels:
          severity: warning
        annotations:
          summary: "Table {{ $labels.table }} has missed records that its topic no longer has."
          action: "'fastlog table describe' names the offsets."
          runbook: iceberg.md#when-a-table-stops

      - alert: FastLogTableRejecting
        expr: |
          sum by (job, table) (increase(fastlog_table_rejected_total[1h]) > 0
            or (fastlog_table_rejected_total > 0
              unless last_over_time(fastlog_table_rejected_total[1d] offset 1h)))
        labels:
          severity: warning
        annotations:
          summary: "Records do not fit table {{ $labels.table }}."
          action: "Query the column 'reason' of its table of rejected records."
          runbook: iceberg.md#when-a-table-stops
