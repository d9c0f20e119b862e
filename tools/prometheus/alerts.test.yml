# For `promtool test rules`. In each case all is well for ten minutes, and then the trouble begins.
# AlertTests.cs derives more cases from each: beside other clusters, and with series that end. For its healthy cluster
# it continues the first term of each series' values, so that term must describe a state that can last.
rule_files:
  - alerts.yml

tests:
  - interval: 1m
    input_series:
      - &running
        series: up{job="fastlog",instance="z"}
        values: 1x90
      - series: up{job="fastlog",instance="a"}
        values: 1x9 0x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogDown
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog, instance: a }
            exp_annotations:
              summary: "a does not respond."
              action: "Read 'journalctl -u fastlog' there, and start the node."
              runbook: faults.md#a-node-is-down

  # A job of any name is FastLog's if its target once answered as a node. The job "web" is not.
  - interval: 1m
    input_series:
      - *running
      - series: up{job="orders",instance="a"}
        values: 1x9 0x80
      - series: fastlog_ready{job="orders",instance="a"}
        values: 1x9 stale
      - series: up{job="web",instance="a"}
        values: 1x9 0x80
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogDown
        eval_time: 85m
        exp_alerts:
          - exp_labels: { severity: critical, job: orders, instance: a }
            exp_annotations:
              summary: "a does not respond."
              action: "Read 'journalctl -u fastlog' there, and start the node."
              runbook: faults.md#a-node-is-down

  - interval: 1m
    input_series:
      - series: up{job="fastlog",instance="a"}
        values: 1x9 stale
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogClusterMissing
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog }
            exp_annotations:
              summary: "Prometheus finds no node of the cluster, so all other alerts stay silent."
              action: "Look for pending pods with 'kubectl get pods', and check Prometheus' service discovery."
              runbook: faults.md#a-node-is-down

  # No pod was ever scheduled.
  - interval: 1m
    alert_rule_test:
      - alertname: FastLogClusterMissing
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "Prometheus finds no node of the cluster, so all other alerts stay silent."
              action: "Look for pending pods with 'kubectl get pods', and check Prometheus' service discovery."
              runbook: faults.md#a-node-is-down

  # In the job "fastlog/other" the broker is a target that does not respond, which has an alert of its own.
  - interval: 1m
    input_series:
      - *running
      - series: fastlog_cluster_brokers_fenced{job="fastlog",instance="a"}
        values: 0x9 1x60
      - series: fastlog_cluster_brokers_fenced{job="fastlog/other",instance="a"}
        values: 0x9 1x60
      - series: up{job="fastlog/other",instance="b"}
        values: 1x9 0x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogBrokerMissing
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog }
            exp_annotations:
              summary: "The cluster counts a broker as down."
              action: "Start the broker that 'fastlog cluster health' names, or unregister it if it was removed."
              runbook: faults.md#a-node-is-down

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_raft_voter{job="fastlog",instance="a",voter="1000"}
        values: 1x70
      - series: fastlog_raft_voter{job="fastlog",instance="a",voter="1001"}
        values: 1x70
      - series: fastlog_build_info{job="fastlog",instance="a",node="worker-7",exported_node="1000"}
        values: 1x70
      - series: fastlog_build_info{job="fastlog",instance="b",node="1001"}
        values: 1x9 stale
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogControllerMissing
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog, voter: "1001" }
            exp_annotations:
              summary: "Prometheus does not find controller 1001."
              action: "Start it if 'fastlog cluster health' names it. Otherwise add it to the cluster's scrape job."
              runbook: faults.md#a-node-is-down

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_ready{job="fastlog",instance="a"}
        values: 1x9 0x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogNotReady
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "a is not ready."
              action: "Read the reasons on the node's /health page."
              runbook: monitoring.md#health

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_controller_active{job="fastlog",instance="a"}
        values: 1x9 0x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogNoActiveController
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog }
            exp_annotations:
              summary: "The cluster does not have exactly one active controller, so alerts on partitions may stay silent."
              action: "Start the controllers that 'fastlog cluster health' names, and check the network between them."
              runbook: faults.md#no-controller-is-active

  # In the job "other" the majority is lost, which has an alert of its own.
  - interval: 1m
    input_series:
      - *running
      - series: fastlog_controller_silence_seconds{job="fastlog",instance="a"}
        values: 0x9 60+60x60
      - series: fastlog_controller_active{job="fastlog",instance="b"}
        values: 1x70
      - series: fastlog_controller_silence_seconds{job="other",instance="c"}
        values: 0x9 60+60x60
      - series: fastlog_controller_active{job="other",instance="c"}
        values: 1x9 0x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogMetadataStale
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog, instance: a }
            exp_annotations:
              summary: "a hears no controller, so its figures of the cluster are out of date."
              action: "Check the network between that node and the controllers, and the disk of its metadata log."
              runbook: faults.md#no-controller-is-active

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_cluster_ailments{job="fastlog",instance="a",kind="disk-slow"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogNodeSteppedBack
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, kind: disk-slow }
            exp_annotations:
              summary: "A node has given up leadership: disk-slow."
              action: "Find the node with 'fastlog cluster health', and check its machine, network or disk."
              runbook: faults.md#failover

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_queue_age_seconds{job="fastlog",instance="a",kind="disk",queue="/data"}
        values: 0x9 60+60x60
      - series: fastlog_queue_age_seconds{job="fastlog",instance="a",kind="mirror-sync",queue="mirrors"}
        values: 30x70
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogQueueStuck
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a, kind: disk, queue: /data }
            exp_annotations:
              summary: "The disk queue '/data' of a is held up."
              action: "Run 'fastlog cluster health', which says what it waits for, and since when."
              runbook: faults.md#work-is-stuck

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_backlog_growth_bytes_per_second{job="fastlog",instance="a",kind="upload",directory="/data"}
        values: 0x9 5000000x60
      - series: fastlog_backlog_growth_bytes_per_second{job="fastlog",instance="a",kind="replica",directory="/data"}
        values: 0x70
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogBacklogGrowing
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a, kind: upload, directory: /data }
            exp_annotations:
              summary: "The upload backlog in /data of a keeps growing."
              action: "Run 'fastlog cluster health', which says when it does harm. A journal volume often helps."
              runbook: faults.md#a-backlog-keeps-growing

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_partitions_offline{job="fastlog",instance="a"}
        values: 0x9 2x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogOfflinePartitions
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog }
            exp_annotations:
              summary: "Partitions have no leader."
              action: "Start the brokers that 'fastlog topic describe --offline' names."
              runbook: faults.md#when-no-in-sync-replica-is-left

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_partitions_under_min_isr{job="fastlog",instance="a"}
        values: 0x9 2x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogUnderMinIsr
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog }
            exp_annotations:
              summary: "Partitions reject writes with acks=all."
              action: "Bring back the replicas that 'fastlog topic describe --under-min-isr' shows as missing."
              runbook: faults.md#a-node-is-down

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_partitions_under_replicated{job="fastlog",instance="a"}
        values: 0x9 2x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogUnderReplicated
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog }
            exp_annotations:
              summary: "Partitions have replicas that are not in sync."
              action: "Find the missing or slow broker with 'fastlog cluster health', and stop no other."
              runbook: faults.md#a-node-is-down

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_leader_elections_unclean_total{job="fastlog",instance="a"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogUncleanElection
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog }
            exp_annotations:
              summary: "A replica that was not in sync became leader."
              action: "Tell the owners of the topics that acknowledged records may be lost."
              runbook: faults.md#after-an-unclean-election

  # The pods were replaced, and the election came before the first scrape of the new one.
  - interval: 1m
    input_series:
      - *running
      - series: fastlog_leader_elections_unclean_total{job="fastlog",instance="a"}
        values: 0x9 stale
      - series: fastlog_leader_elections_unclean_total{job="fastlog",instance="b"}
        values: _x12 1x78
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
      - { expr: ALERTS, eval_time: 80m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogUncleanElection
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog }
            exp_annotations:
              summary: "A replica that was not in sync became leader."
              action: "Tell the owners of the topics that acknowledged records may be lost."
              runbook: faults.md#after-an-unclean-election

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_replicas_refusing{job="fastlog",instance="a"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogReplicaRefusesLeader
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog, instance: a }
            exp_annotations:
              summary: "A replica on a has committed records that its leader lacks."
              action: "Keep its files: 'fastlog cluster health' names the partition, and the node's log the offsets."
              runbook: faults.md#a-replica-refuses-its-leader

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_replicas_damaged_total{job="fastlog",instance="a"}
        values: 0x9 1x80
      - series: fastlog_replicas_damaged_total{job="fastlog",instance="b"}
        values: _x10 1x80
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
      - { expr: ALERTS, eval_time: 80m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogReplicaDamaged
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "A replica on a was found damaged or gone."
              action: "Check the disk, and see with 'fastlog cluster health' that the replica was fetched again."
              runbook: repair.md#repair
          - exp_labels: { severity: warning, job: fastlog, instance: b }
            exp_annotations:
              summary: "A replica on b was found damaged or gone."
              action: "Check the disk, and see with 'fastlog cluster health' that the replica was fetched again."
              runbook: repair.md#repair

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_truncations_unclean_total{job="fastlog",instance="a"}
        values: 0x9 1x80
      - series: fastlog_truncations_unclean_total{job="fastlog",instance="b"}
        values: _x10 1x80
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
      - { expr: ALERTS, eval_time: 80m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogCommittedRecordsCut
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog, instance: a }
            exp_annotations:
              summary: "A replica on a truncated committed records after an unclean election."
              action: "Save the folder with the truncated records, which the node's log names."
              runbook: faults.md#after-an-unclean-election
          - exp_labels: { severity: critical, job: fastlog, instance: b }
            exp_annotations:
              summary: "A replica on b truncated committed records after an unclean election."
              action: "Save the folder with the truncated records, which the node's log names."
              runbook: faults.md#after-an-unclean-election

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_log_directories_offline{job="fastlog",instance="a"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogLogDirectoryOffline
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog, instance: a }
            exp_annotations:
              summary: "A log directory of a is offline."
              action: "Repair or replace the disk that 'fastlog log-dirs' shows, then restart the broker."
              runbook: operations.md#failing-disks

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_journal_offline{job="fastlog",instance="a"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogJournalOffline
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "The journal volume of a has failed, so small writes are slower."
              action: "Repair or replace the device of log.flush.journal.dir, then restart the broker."
              runbook: operations.md#failing-disks

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_disk_free_bytes{job="fastlog",instance="a",directory="/data"}
        values: 50x9 5x60
      - series: fastlog_disk_size_bytes{job="fastlog",instance="a",directory="/data"}
        values: 100x70
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogDiskAlmostFull
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog, instance: a, directory: /data }
            exp_annotations:
              summary: "/data on a has less than 10% free."
              action: "Free space with 'fastlog topic delete-records', or shorten retention."
              runbook: operations.md#full-disks

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_disk_free_bytes{job="fastlog",instance="a",directory="/data"}
        values: 1000x9 1000-10x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogDiskFillingUp
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a, directory: /data }
            exp_annotations:
              summary: "/data on a will be full within six hours."
              action: "Find the growing topic with 'fastlog log-dirs --details', and set its retention.bytes."
              runbook: operations.md#full-disks

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_commit_seconds_bucket{job="fastlog",instance="a",directory="/data",le="0.1"}
        values: 0+10x9 90x60
      - series: fastlog_commit_seconds_bucket{job="fastlog",instance="a",directory="/data",le="1"}
        values: 0+10x70
      - series: fastlog_commit_seconds_bucket{job="fastlog",instance="a",directory="/data",le="+Inf"}
        values: 0+10x70
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogSlowDisk
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a, directory: /data }
            exp_annotations:
              summary: "Group commits in /data on a are slow."
              action: "Measure the disk with 'fastlog doctor', and move other writers off it."
              runbook: operations.md#failing-disks

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_request_seconds_bucket{job="fastlog",instance="a",api="Produce",phase="total",le="0.1"}
        values: 0+10x9 90x60
      - series: fastlog_request_seconds_bucket{job="fastlog",instance="a",api="Produce",phase="total",le="5"}
        values: 0+10x70
      - series: fastlog_request_seconds_bucket{job="fastlog",instance="a",api="Produce",phase="total",le="+Inf"}
        values: 0+10x70
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogSlowProduce
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "Produce requests to a are slow."
              action: "See the dashboard's phases: remote is the disk or the followers, local is the CPU."
              runbook: faults.md#writes-are-slow

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_group_committed_offset{job="fastlog",instance="a",group="billing",topic="orders",partition="0"}
        values: 0+5000x9 45000x60
      - series: fastlog_partition_high_watermark{job="fastlog",instance="b",topic="orders",partition="0"}
        values: 0+5000x70
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogConsumerLagGrowing
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, group: billing }
            exp_annotations:
              summary: "Group billing is falling behind."
              action: "Look for stuck members with 'fastlog group describe', or add consumers."
              runbook: operations.md#consumer-groups

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_transaction_age_max_seconds{job="fastlog",instance="a"}
        values: 0x9 600+60x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogTransactionStuck
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "A transaction on a holds up readers of committed records."
              action: "Find its producer with 'fastlog transaction list --state Ongoing'."
              runbook: faults.md#a-transaction-stays-open

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_damage_found_total{job="fastlog",instance="a"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogRecordsDamaged
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "Records on a were found damaged."
              action: "Check the disk. 'fastlog cluster events' names the offsets, and says whether they were repaired."
              runbook: repair.md#repair

  # The series begins above 0. An hour after a gap in its scrapes, the damage does not count as new again.
  - interval: 1m
    input_series:
      - *running
      - series: fastlog_damage_found_total{job="fastlog",instance="a"}
        values: _x10 1x4 stale _x9 1x65
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
      - { expr: ALERTS, eval_time: 80m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogRecordsDamaged
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "Records on a were found damaged."
              action: "Check the disk. 'fastlog cluster events' names the offsets, and says whether they were repaired."
              runbook: repair.md#repair

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_damage_unrepaired{job="fastlog",instance="a"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogRepairWaiting
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "Damaged records on a are not repaired."
              action: "'fastlog cluster health' says what they wait for."
              runbook: repair.md#a-repair-waits

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_damage_lost{job="fastlog",instance="a"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogNoWholeCopy
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog, instance: a }
            exp_annotations:
              summary: "No replica has an intact copy of damaged records on a."
              action: "Restore the segment from a backup, or skip the offsets with 'fastlog cluster skip-damage'."
              runbook: repair.md#when-no-intact-copy-is-left

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_scrub_overdue_seconds{job="fastlog",instance="a"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogScrubOverdue
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "Scrubbing on a needs longer than its period."
              action: "Raise log.scrub.io.max.bytes.per.second or log.scrub.period.ms."
              runbook: repair.md#scrubbing

  - interval: 1m
    input_series:
      - *running
      - series: process_open_fds{job="fastlog",instance="a"}
        values: 10x9 95x60
      - series: process_max_fds{job="fastlog",instance="a"}
        values: 100x70
      - series: fastlog_ready{job="fastlog",instance="a"}
        values: 1x70
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogFileDescriptorsLow
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "a is running out of file descriptors."
              action: "Raise LimitNOFILE, or cap clients that leak connections with max.connections.per.ip."
              runbook: operations.md#file-descriptors-run-out

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_client_state_used_ratio{job="fastlog",instance="a"}
        values: 0.1x9 0.6x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogClientStateHigh
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "Clients are filling the memory of a."
              action: "Run 'fastlog cluster health', which names the topic or group and the client."
              runbook: faults.md#clients-fill-the-memory

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_refused_writes_total{job="fastlog",instance="a"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
      - { expr: ALERTS, eval_time: 30m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogWritesRefused
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "a refuses writes that their producers will not send again."
              action: "Run 'fastlog trouble', which names each client with its topic and error."
              runbook: monitoring.md#who-is-refused-or-slow

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_certificate_remaining_seconds{job="fastlog",instance="a",listener="SSL"}
        values: 1300000x9 1209000-60x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogCertificateExpiring
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a, listener: SSL }
            exp_annotations:
              summary: "The certificate of listener SSL on a expires within 14 days."
              action: "Replace the file with a renewed one; if that is done, the node's log says why it was rejected."
              runbook: security.md#renew-a-certificate

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_balance_stuck{job="fastlog",instance="a"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogBalancingStuck
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "Automatic balancing cannot replace a broker, relieve a disk or finish its plan."
              action: "Read the reason with 'fastlog cluster auto-balance status'."
              runbook: cluster.md#automatic-balancing

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_remote_failing{job="fastlog",instance="a"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogRemoteStorageFailing
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "Tiered storage fails on a."
              action: "Read the cause with 'fastlog cluster health', and try the store with 'fastlog doctor'."
              runbook: tiered-storage.md#when-the-store-fails

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_remote_pending_overdue_seconds{job="fastlog",instance="a"}
        values: 0x9 60+60x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogBackupOverdue
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "Records on a are older than segment.ms, and not in the object store."
              action: "'fastlog topic describe' shows their age. Look for an open transaction, a low quota or a slow store."
              runbook: tiered-storage.md#uploads-lag

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_remote_upload_lag_seconds{job="fastlog",instance="a"}
        values: 0x9 60+60x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogUploadsLagging
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, instance: a }
            exp_annotations:
              summary: "Segments on a wait for upload, and its disks keep them meanwhile."
              action: "'fastlog cluster health' names the partitions. Look for an open transaction or a slow store."
              runbook: tiered-storage.md#uploads-lag

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_mirror_lag_seconds{job="fastlog",instance="a",mirror="old"}
        values: 0x9 60+60x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogMirrorLagging
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, mirror: old }
            exp_annotations:
              summary: "Mirror old is more than 5 minutes behind its source."
              action: "'fastlog mirror describe' says why. Catch up before the source's retention or compaction does."
              runbook: mirroring.md#when-a-partition-stops

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_mirror_differences{job="fastlog",instance="a",mirror="old"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogMirrorOutOfSync
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, mirror: old }
            exp_annotations:
              summary: "The topics, configs, groups, ACLs or schemas of mirror old are not in sync."
              action: "'fastlog mirror describe' names the differences."
              runbook: mirroring.md#in-sync

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_mirror_partitions{job="fastlog",instance="a",mirror="old",state="failed"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogMirrorFailed
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog, mirror: old }
            exp_annotations:
              summary: "Partitions of mirror old have stopped copying."
              action: "'fastlog mirror describe' says what to do. The copy keeps its records."
              runbook: mirroring.md#when-a-partition-stops

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_table_failing{job="fastlog",instance="a",table="orders"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogTableFailing
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: critical, job: fastlog, table: orders }
            exp_annotations:
              summary: "Table orders is not being written."
              action: "'fastlog table describe' shows the error. The records wait in the topic."
              runbook: iceberg.md#when-a-table-stops

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_table_retention_warning{job="fastlog",instance="a",table="orders"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogTableNearRetention
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, table: orders }
            exp_annotations:
              summary: "Retention is about to delete records that table orders lacks."
              action: "Raise the topic's retention, or iceberg.writer.cpus."
              runbook: iceberg.md#when-a-table-stops

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_table_gaps{job="fastlog",instance="a",table="orders"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogTableGap
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, table: orders }
            exp_annotations:
              summary: "Table orders has missed records that its topic no longer has."
              action: "'fastlog table describe' names the offsets."
              runbook: iceberg.md#when-a-table-stops

  - interval: 1m
    input_series:
      - *running
      - series: fastlog_table_rejected_total{job="fastlog",instance="a",table="orders"}
        values: 0x9 1x60
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogTableRejecting
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, table: orders }
            exp_annotations:
              summary: "Records do not fit table orders."
              action: "Query the column 'reason' of its table of rejected records."
              runbook: iceberg.md#when-a-table-stops

  # The table's first commit rejected records before the first scrape.
  - interval: 1m
    input_series:
      - *running
      - series: fastlog_table_rejected_total{job="fastlog",instance="a",table="orders"}
        values: _x10 3x80
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m, exp_samples: [] }
      - { expr: ALERTS, eval_time: 80m, exp_samples: [] }
    alert_rule_test:
      - alertname: FastLogTableRejecting
        eval_time: 60m
        exp_alerts:
          - exp_labels: { severity: warning, job: fastlog, table: orders }
            exp_annotations:
              summary: "Records do not fit table orders."
              action: "Query the column 'reason' of its table of rejected records."
              runbook: iceberg.md#when-a-table-stops
