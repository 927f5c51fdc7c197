# Alerts for Prometheus. Each summary says what is wrong, and which command to run next on the machine of a node.
# "critical" means that clients are not served, or will soon not be.

groups:
  - name: stanchion-cluster
    rules:
      # Nodes that are down have no metrics but "up".
      - alert: StanchionNoLeader
        expr: >-
          sum by (job) (stanchion_raft_leader) == 0
          or sum by (job) (up{job=~"stanchion.*"}) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: >-
            The cluster has no leader, or no node answers, so nothing is stored or delivered.
            Run "stanchion cluster status" to see which nodes are missing.

      - alert: StanchionNodeDown
        expr: up{job=~"stanchion.*"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: >-
            Node {{ $labels.instance }} does not answer.
            Run "stanchion cluster status" on another node to see whether a majority is left, and then start this one.

      - alert: StanchionNodeNotReady
        expr: stanchion_ready == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Node {{ $labels.instance }} runs, but cannot serve clients.
            Run "curl http://{{ $labels.instance }}/healthz" to see why.

      - alert: StanchionNodesDisconnected
        expr: stanchion_peers_connected < stanchion_peers
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Node {{ $labels.instance }} is connected to only {{ $value }} of the other nodes.
            Run "stanchion cluster status" to see which are missing, and check the network between them.

      # A follower that lacks what another node had already applied two minutes ago.
      - alert: StanchionReplicaBehind
        expr: >-
          stanchion_raft_applied_index
          < on (job) group_left () max by (job) (stanchion_raft_applied_index offset 2m)
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: >-
            The data of node {{ $labels.instance }} is more than two minutes old. If another node fails now, the cluster may stop.
            Run "stanchion cluster status" to see whether this node is catching up.

      - alert: StanchionInternalError
        expr: stanchion_suspended_consumers > 0 or increase(stanchion_internal_errors_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: >-
            An internal error on node {{ $labels.instance }} has ended a connection or a request, or has suspended a consumer.
            Search its log for "internal error". A suspended consumer continues after "stanchion cluster transfer".

      - alert: StanchionReplicaCorrupt
        expr: stanchion_quarantined == 1 or increase(stanchion_digest_mismatches_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: >-
            The data of a node differs from that of the majority, or is corrupt; node {{ $labels.instance }} reports it.
            The node replaces its data by itself. Run "stanchion cluster status" to see whether it has, and check its disk.

      - alert: StanchionLostCommits
        expr: stanchion_lost_commits == 1
        labels:
          severity: critical
        annotations:
          summary: >-
            The cluster continues without entries that node {{ $labels.instance }} knows to be committed. Keep its directories
            quarantined-*, and read the lost messages with "stanchion recover messages".

      - alert: StanchionPartitionOverlap
        expr: stanchion_partition_overlap == 1
        labels:
          severity: critical
        annotations:
          summary: >-
            Another server claims a channel of the partition of node {{ $labels.instance }}. The log of the node names the channel and the server.
            Remove the channel from store_limits.channels of one of the two.

      - alert: StanchionLeaderUnstable
        expr: max by (job) (increase(stanchion_raft_leader_changes_total[1h])) > 4
        labels:
          severity: warning
        annotations:
          summary: >-
            The leader has changed {{ $value | printf "%.0f" }} times within an hour.
            Run "stanchion cluster status" to see which nodes are slow, and look for "leader" in their logs.

      - alert: StanchionNoActiveServer
        expr: >-
          count by (job) (nss_server_info{state="FT_STANDBY",role=""})
          unless count by (job) (nss_server_info{state="FT_ACTIVE"})
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: >-
            Only standbys of {{ $labels.job }} answer, so nothing is stored or delivered. A frozen server keeps the lock of the store.
            Run "stanchion channels" on the machine of the last active server, and kill that server if it does not answer.

      - alert: StanchionRivalServer
        expr: stanchion_ft_rivals == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: >-
            Server {{ $labels.instance }} has found another active server of its group, so their stores differ.
            Run "curl http://{{ $labels.instance }}/healthz" and read its log. Give all members the same store, and restart this server.

      - alert: StanchionPublishSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, le) (rate(stanchion_streaming_publish_seconds_bucket[5m]))) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            One publish in a hundred takes longer than a second.
            Run "stanchion cluster status" to see which nodes are slow or behind, and check their disks.

  - name: stanchion-links
    rules:
      - alert: StanchionLinkDown
        expr: stanchion_link_remote_connected == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Node {{ $labels.instance }} has no {{ $labels.kind }} link to {{ $labels.remote }}.
            Its log has the reason: look for "cannot connect to".

      - alert: StanchionLinkRival
        expr: stanchion_link_rivals > 0
        labels:
          severity: critical
        annotations:
          summary: >-
            Another streaming cluster with the same ID is behind a {{ $labels.kind }} link of node {{ $labels.instance }}, so clients behind that link are not served.
            Give one of the clusters another ID, or another account.

  - name: stanchion-consumers
    rules:
      - alert: StanchionConsumerStuck
        expr: >-
          max by (job, channel, consumer, client_id)
          (stanchion_consumer_unacknowledged_seconds and stanchion_consumer_members > 0) > 300
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            Consumer {{ $labels.consumer }} of channel {{ $labels.channel }} holds messages, and has acknowledged none of them for
            {{ $value | humanizeDuration }}. Run "stanchion explain {{ $labels.channel }} {{ $labels.consumer }}" to see why.

      - alert: StanchionConsumerFallsBehind
        expr: >-
          max by (job, channel, consumer, client_id) (
            stanchion_consumer_lag_seconds > 600
            and deriv(stanchion_consumer_lag_messages[15m]) > 0
            and stanchion_consumer_members > 0
          )
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Consumer {{ $labels.consumer }} of channel {{ $labels.channel }} is {{ $value | humanizeDuration }} behind, and falls further
            behind. Run "stanchion explain {{ $labels.channel }} {{ $labels.consumer }}" to see what holds it up.

      # The channel stores new messages and does not grow, so it deletes old ones. This consumer has not acknowledged nearly all that is left.
      # Its lag does not grow either then, and StanchionConsumerFallsBehind ends.
      - alert: StanchionConsumerLosesMessages
        expr: >-
          max by (job, channel, consumer, client_id) (
            stanchion_consumer_lag_seconds > 10
            and stanchion_consumer_members > 0
            and stanchion_consumer_lag_messages
            >= on (job, instance, channel) group_left () 0.9 * stanchion_channel_messages
            and on (job, instance, channel)
            (delta(stanchion_channel_last_sequence[15m]) > delta(stanchion_channel_messages[15m]))
          )
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Channel {{ $labels.channel }} deletes messages that consumer {{ $labels.consumer }} has not acknowledged: it is
            {{ $value | humanizeDuration }} behind. Run "stanchion explain {{ $labels.channel }} {{ $labels.consumer }}" to see what holds it
            up, or raise the limits of the channel.

      - alert: StanchionDurableAbandoned
        expr: >-
          max by (job, channel, consumer, client_id)
          (stanchion_consumer_lag_seconds and stanchion_consumer_members == 0) > 86400
        for: 1h
        labels:
          severity: info
        annotations:
          summary: >-
            No client uses durable {{ $labels.consumer }} of channel {{ $labels.channel }}, and messages have waited for it for
            {{ $value | humanizeDuration }}. Start its client, or run
            "stanchion delete-durable {{ $labels.channel }} {{ $labels.consumer }}" if nobody needs it any more.

      - alert: StanchionMessagesExhausted
        expr: >-
          max by (job, channel, consumer, client_id) (delta(stanchion_consumer_exhausted_messages[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: >-
            Consumer {{ $labels.consumer }} of channel {{ $labels.channel }} fails on messages: they were delivered as often as dead_letters
            allows, and are no longer delivered. Run "stanchion explain {{ $labels.channel }} {{ $labels.consumer }}" to see where the last one is.

  - name: stanchion-jetstream
    rules:
      - alert: StanchionStreamConsumerStuck
        expr: >-
          max by (job, account, stream, consumer)
          (stanchion_stream_consumer_unacknowledged_seconds and stanchion_stream_consumer_online == 1) > 300
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            Consumer {{ $labels.consumer }} of stream {{ $labels.stream }} holds messages, and has acknowledged none of them for
            {{ $value | humanizeDuration }}. Run "stanchion explain '{{ $labels.account }}/{{ $labels.stream }}' {{ $labels.consumer }}" to see why.

      - alert: StanchionStreamConsumerFallsBehind
        expr: >-
          max by (job, account, stream, consumer) (
            stanchion_stream_consumer_lag_seconds > 600
            and deriv(stanchion_stream_consumer_lag_messages[15m]) > 0
            and max_over_time(stanchion_stream_consumer_online[15m]) == 1
          )
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Consumer {{ $labels.consumer }} of stream {{ $labels.stream }} is {{ $value | humanizeDuration }} behind, and falls further
            behind. Run "stanchion explain '{{ $labels.account }}/{{ $labels.stream }}' {{ $labels.consumer }}" to see what holds it up.

      - alert: StanchionStreamConsumerAbandoned
        expr: >-
          max by (job, account, stream, consumer)
          (stanchion_stream_consumer_lag_seconds and max_over_time(stanchion_stream_consumer_online[1h]) == 0) > 86400
        for: 1h
        labels:
          severity: info
        annotations:
          summary: >-
            No client uses consumer {{ $labels.consumer }} of stream {{ $labels.stream }}, and messages have waited for it for
            {{ $value | humanizeDuration }}. Start its client, or run
            "stanchion delete-consumer '{{ $labels.account }}/{{ $labels.stream }}' {{ $labels.consumer }}" if nobody needs it any more.

      - alert: StanchionStreamMessagesExhausted
        expr: >-
          max by (job, account, stream, consumer) (delta(stanchion_stream_consumer_exhausted_messages[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: >-
            Consumer {{ $labels.consumer }} of stream {{ $labels.stream }} fails on messages: they were delivered as often as max_deliver
            allows, and are no longer delivered. Run "stanchion explain '{{ $labels.account }}/{{ $labels.stream }}' {{ $labels.consumer }}"
            to see which one was the last.

      - alert: StanchionStreamFillsUp
        expr: >-
          max by (job, account, stream) (stanchion_stream_fill_ratio) > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Stream {{ $labels.stream }} of account {{ $labels.account }} has reached {{ $value | humanizePercentage }} of its limit, at which it
            refuses new messages. Run "stanchion consumers '{{ $labels.account }}/{{ $labels.stream }}'" to see who is behind, or raise the limit.

      - alert: StanchionJetStreamStorageRunsOut
        expr: >-
          max by (job, account, storage) (stanchion_jetstream_account_bytes / (stanchion_jetstream_account_max_bytes > 0)) > 0.9
          or max by (job, storage) (stanchion_jetstream_stored_bytes / (stanchion_jetstream_stored_max_bytes > 0)) > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            The streams with storage {{ $labels.storage }} of {{ or $labels.account "all accounts" }} use {{ $value | humanizePercentage }} of
            their limit, at which they refuse new messages. Run "stanchion streams" to see the largest, or raise the limit in the configuration.

  - name: stanchion-resources
    rules:
      - alert: StanchionDiskFull
        expr: stanchion_disk_short == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            The disk of node {{ $labels.instance }} is nearly full. If a majority of the nodes is short of space, nothing can be published.
            Run "stanchion channels" to see what takes the space, and "stanchion purge CHANNEL --older-than 7d" to free some.

      - alert: StanchionDiskFillsUp
        expr: >-
          stanchion_disk_free_bytes < 3 * stanchion_disk_free_min_bytes
          or (stanchion_disk_free_bytes
          and predict_linear(stanchion_disk_free_bytes[6h], 86400) < stanchion_disk_free_min_bytes)
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: >-
            The disk of node {{ $labels.instance }} has {{ $value | humanize1024 }}B left, and may be full within a day.
            Run "stanchion channels" to see what takes the space, and set limits for the largest channels.

      - alert: StanchionClockWrong
        expr: stanchion_clock_warning == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            Node {{ $labels.instance }} reports a clock that is more than 10 s off.
            Read the warning in its /healthz, and check the time synchronization of the nodes.

      # For hourly backups: it fires three hours after the last one. For daily backups, write 25h and 25 * 3600. The range outlasts a restart
      # of the node, which forgets the time.
      - alert: StanchionBackupMissing
        expr: time() - max by (job) (max_over_time(stanchion_backup_timestamp_seconds[90m])) > 90 * 60
        for: 90m
        labels:
          severity: warning
        annotations:
          summary: >-
            No backup of {{ $labels.job }} has succeeded recently. Read the output of the job that runs "stanchion backup", and run
            "stanchion backup list DIRECTORY" to see the latest one.

      - alert: StanchionCertificateExpires
        expr: stanchion_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: >-
            The certificate that node {{ $labels.instance }} shows to {{ $labels.shown_to }} expires in {{ $value | humanizeDuration }}.
            Replace its file, and run "stanchion -sl reload" on that machine.

      # A node renews a staple after half of its validity, which differs between responders.
      - alert: StanchionOcspStapleExpires
        expr: >-
          stanchion_ocsp_staple_expiry_timestamp_seconds - time()
          < max_over_time((stanchion_ocsp_staple_expiry_timestamp_seconds - time())[7d:5m]) / 4
        labels:
          severity: warning
        annotations:
          summary: >-
            The OCSP staple of {{ $labels.block }} on node {{ $labels.instance }} expires in {{ $value | humanizeDuration }}, and TLS handshakes
            may fail from then on. Check the responder, or reload with "ocsp: false".

      - alert: StanchionClientAuthorityExpires
        expr: stanchion_client_authority_expiry_timestamp_seconds - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: >-
            An authority in ca_file of node {{ $labels.instance }} expires in {{ $value | humanizeDuration }}, and its clients are refused then.
            Add its new certificate to the file, and run "stanchion -sl reload" on that machine.

      - alert: StanchionHeapTooSmall
        expr: rate(stanchion_jvm_gc_seconds_total[5m]) > 0.2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Node {{ $labels.instance }} spends {{ $value | humanizePercentage }} of its time on garbage collection.
            Set STANCHION_HEAP to a larger value, and restart the node.

      - alert: StanchionStreamingMemoryRunsOut
        expr: >-
          max by (job) (stanchion_streaming_memory_bytes / (stanchion_streaming_memory_max_bytes > 0)) > 0.7
          or max by (job) (stanchion_streaming_pending_memory_bytes / (stanchion_streaming_pending_memory_max_bytes > 0)) > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Streaming clients of {{ $labels.job }} hold {{ $value | humanizePercentage }} of their memory, and will soon be refused or slowed down.
            See who holds it on /streaming/memoryz. Delete unused durables, or set STANCHION_HEAP to a larger value on all nodes.

      - alert: StanchionFilesRunOut
        expr: stanchion_process_open_files > 0.9 * stanchion_process_max_files
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Node {{ $labels.instance }} has {{ $value }} files and connections open, and may soon refuse clients.
            Run "stanchion clients" to see who is connected, or raise the limit (LimitNOFILE in the systemd unit).

      - alert: StanchionMetricsLeftOut
        expr: max by (job, of) (stanchion_metrics_left_out{of!="subscriptions"}) > 0
        for: 1h
        labels:
          severity: info
        annotations:
          summary: >-
            {{ $value }} {{ $labels.of }} have no metrics of their own, so no alert can notice their problems.
            Set metrics_max to a larger value, and restart the nodes. "stanchion durables" and "stanchion consumers" always show all.

      - alert: StanchionSqlDatabaseDown
        expr: max by (job) (stanchion_sql_up) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.job }} cannot write its SQL database. With store: SQL, publishes are refused; a mirror falls behind.
            The log of the leader has the reason: look for "STREAM: sql".

      - alert: StanchionSqlMirrorLagging
        expr: max by (job) (stanchion_sql_lag_seconds) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            The SQL mirror of {{ $labels.job }} is {{ $value | humanizeDuration }} behind.
            If stanchion_sql_up is 1, the database is slower than the publishers: give it faster disks, or move it closer to the nodes.

      - alert: StanchionTierUploadsFailing
        expr: sum by (job) (increase(stanchion_tier_upload_failures_total[5m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.job }} cannot move messages to its tiered storage, so the disks of the nodes fill up. The log of the leader has the reason.

      - alert: StanchionTierCollectionFailing
        expr: sum by (job) (increase(stanchion_tier_collection_failures_total[90m])) > 0
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.job }} cannot list or delete objects in its tiered storage, and may overlook missing ones. The log of the leader has the reason.

      - alert: StanchionTierReadsStalled
        expr: max by (job) (stanchion_tier_fetch_wait_seconds) > 60
        labels:
          severity: warning
        annotations:
          summary: >-
            A reader of {{ $labels.job }} has waited {{ $value | humanizeDuration }} for tiered storage. The log of the leader has the reason.

      - alert: StanchionTierObjectsMissing
        expr: max by (job) (stanchion_tier_missing_objects) > 0
        labels:
          severity: critical
        annotations:
          summary: >-
            The tiered storage of {{ $labels.job }} lacks {{ $value }} objects with stored messages.
            Check tiered_storage.url and the lifecycle rules of the bucket, and restore the objects from its versions or its replica.
