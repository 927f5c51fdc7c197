# Tests of the alerts for Prometheus. AlertsIT runs them with promtool.
rule_files: [../../../../../deploy/monitoring/alerts.yml]
evaluation_interval: 30s

tests:
  - name: a mirror stays behind although its leader changes
    interval: 30s
    input_series:
      - series: stanchion_sql_lag_seconds{job="stanchion",instance="a"}
        values: 0+30x10 stale
      - series: stanchion_sql_up{job="stanchion",instance="a"}
        values: 0x10 stale
      - series: stanchion_sql_lag_seconds{job="stanchion",instance="b"}
        values: _x11 0+30x30
      - series: stanchion_sql_up{job="stanchion",instance="b"}
        values: _x11 0x30
    promql_expr_test:
      - expr: count(ALERTS{alertname="StanchionSqlDatabaseDown",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{labels: "{}", value: 1}]
      - expr: count(ALERTS{alertname=~"StanchionSql.*",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: "{}", value: 2}]

  - name: a link that stays away raises an alert, a short interruption does not
    interval: 30s
    input_series:
      - series: stanchion_link_remote_connected{job="stanchion",instance="a",kind="leaf",remote="$G hub:7422"}
        values: 1 1 0x20
      - series: stanchion_link_remote_connected{job="stanchion",instance="b",kind="leaf",remote="$G hub:7422"}
        values: 1 1 0x5 1x15
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="StanchionLinkDown",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{labels: '{instance="a"}', value: 1}]

  - name: a cluster whose nodes are all down has no leader
    interval: 30s
    input_series:
      - series: stanchion_raft_leader{job="stanchion",instance="a"}
        values: 1x10 stale
      - series: up{job="stanchion",instance="a"}
        values: 1x10 0x50
      - series: up{job="stanchion",instance="b"}
        values: 1x10 0x50
    promql_expr_test:
      - expr: count(ALERTS{alertname="StanchionNoLeader",alertstate="firing"})
        eval_time: 5m
      - expr: count(ALERTS{alertname="StanchionNoLeader",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: "{}", value: 1}]

  - name: a fault-tolerance group needs an active server
    interval: 30s
    input_series:
      - series: nss_server_info{job="stanchion",instance="a",state="FT_ACTIVE"}
        values: 1x10 stale
      - series: nss_server_info{job="stanchion",instance="b",state="FT_STANDBY"}
        values: 1x60
    promql_expr_test:
      - expr: ALERTS{alertname="StanchionNoActiveServer"}
        eval_time: 4m
      - expr: count(ALERTS{alertname="StanchionNoActiveServer",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: "{}", value: 1}]

  - name: a node that is down does no harm to the leader
    interval: 30s
    input_series:
      - series: stanchion_raft_leader{job="stanchion",instance="a"}
        values: 1x60
      - series: up{job="stanchion",instance="a"}
        values: 1x60
      - series: up{job="stanchion",instance="b"}
        values: 0x60
    promql_expr_test:
      - expr: ALERTS{alertname="StanchionNoLeader"}
        eval_time: 10m

  # "slow" is 100 messages further behind each time, until the channel is full after an hour. "quick" has read nearly everything.
  - name: a slow consumer of a full channel loses messages
    interval: 30s
    input_series:
      - series: stanchion_channel_last_sequence{job="stanchion",instance="a",channel="orders"}
        values: 0+100x240
      - series: stanchion_channel_messages{job="stanchion",instance="a",channel="orders"}
        values: 0+100x120 12000x120
      - series: stanchion_consumer_lag_messages{job="stanchion",instance="a",channel="orders",consumer="slow",client_id="w"}
        values: 0+99x120 11980x120
      - series: stanchion_consumer_lag_seconds{job="stanchion",instance="a",channel="orders",consumer="slow",client_id="w"}
        values: 0+30x120 3600x120
      - series: stanchion_consumer_members{job="stanchion",instance="a",channel="orders",consumer="slow",client_id="w"}
        values: 1x240
      - series: stanchion_consumer_lag_messages{job="stanchion",instance="a",channel="orders",consumer="quick",client_id="w"}
        values: 40x240
      - series: stanchion_consumer_lag_seconds{job="stanchion",instance="a",channel="orders",consumer="quick",client_id="w"}
        values: 11x240
      - series: stanchion_consumer_members{job="stanchion",instance="a",channel="orders",consumer="quick",client_id="w"}
        values: 1x240
    promql_expr_test:
      - expr: count by (alertname, consumer) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="StanchionConsumerFallsBehind",consumer="slow"}', value: 1}]
      - expr: count by (alertname, consumer) (ALERTS{alertstate="firing"})
        eval_time: 70m # no gap between the two
        exp_samples:
          - {labels: '{alertname="StanchionConsumerFallsBehind",consumer="slow"}', value: 1}
          - {labels: '{alertname="StanchionConsumerLosesMessages",consumer="slow"}', value: 1}
      - expr: count by (alertname, consumer) (ALERTS{alertstate="firing"})
        eval_time: 110m
        exp_samples: [{labels: '{alertname="StanchionConsumerLosesMessages",consumer="slow"}', value: 1}]

  - name: more subscriptions than metrics_max are no problem while all consumers have metrics
    interval: 1m
    input_series:
      - series: stanchion_metrics_left_out{job="stanchion",instance="a",of="subscriptions"}
        values: 500x100
      - series: stanchion_metrics_left_out{job="stanchion",instance="a",of="consumers"}
        values: 0x100
      - series: stanchion_metrics_left_out{job="stanchion",instance="a",of="channels"}
        values: 7x100
    promql_expr_test:
      - expr: count by (of) (ALERTS{alertname="StanchionMetricsLeftOut",alertstate="firing"})
        eval_time: 90m
        exp_samples: [{labels: '{of="channels"}', value: 1}]

  # "stopped" has its last backup after one hour. The node of "restarted" forgets each backup after ten minutes.
  - name: backups that have stopped or have never begun are noticed, and a restart is no reason for an alert
    interval: 1m
    input_series:
      - series: stanchion_backup_timestamp_seconds{job="stopped",instance="a"}
        values: 0x59 3600x240
      - series: stanchion_backup_timestamp_seconds{job="never",instance="a"}
        values: 0x300
      - series: stanchion_backup_timestamp_seconds{job="restarted",instance="a"}
        values: 0x59 3600x9 0x49 7200x9 0x49 10800x9 0x49 14400x9 0x49
      - series: stanchion_backup_timestamp_seconds{job="restarted",instance="b"}
        values: 0x300
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="StanchionBackupMissing",alertstate="firing"})
        eval_time: 230m
        exp_samples: [{labels: '{job="never"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="StanchionBackupMissing",alertstate="firing"})
        eval_time: 290m
        exp_samples: [{labels: '{job="never"}', value: 1}, {labels: '{job="stopped"}', value: 1}]

  - name: memory is reported before a single user is refused
    interval: 30s
    input_series:
      - series: stanchion_streaming_memory_bytes{job="stanchion",instance="a"}
        values: 60x20 75x20
      - series: stanchion_streaming_memory_max_bytes{job="stanchion",instance="a"}
        values: 100x41
    promql_expr_test:
      - expr: count(ALERTS{alertname="StanchionStreamingMemoryRunsOut",alertstate="firing"})
        eval_time: 10m
      - expr: count(ALERTS{alertname="StanchionStreamingMemoryRunsOut",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: "{}", value: 1}]

  - name: a consumer of a stream is stuck only while a client uses it, and a limit of 0 is none
    interval: 1m
    input_series:
      - series: stanchion_stream_consumer_unacknowledged_seconds{job="stanchion",account="A",stream="S",consumer="hung"}
        values: 0+60x20
      - series: stanchion_stream_consumer_online{job="stanchion",account="A",stream="S",consumer="hung"}
        values: 1x20
      - series: stanchion_stream_consumer_unacknowledged_seconds{job="stanchion",account="A",stream="S",consumer="gone"}
        values: 0+60x20
      - series: stanchion_stream_consumer_online{job="stanchion",account="A",stream="S",consumer="gone"}
        values: 0x20
      - series: stanchion_jetstream_account_bytes{job="stanchion",account="A",storage="file"}
        values: 95x20
      - series: stanchion_jetstream_account_max_bytes{job="stanchion",account="A",storage="file"}
        values: 100x20
      - series: stanchion_jetstream_stored_bytes{job="stanchion",storage="file"}
        values: 95x20
      - series: stanchion_jetstream_stored_max_bytes{job="stanchion",storage="file"}
        values: 0x20
    promql_expr_test:
      - expr: count by (consumer) (ALERTS{alertname="StanchionStreamConsumerStuck",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{consumer="hung"}', value: 1}]
      - expr: count by (account) (ALERTS{alertname="StanchionJetStreamStorageRunsOut",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{account="A"}', value: 1}]
