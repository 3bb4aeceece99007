# Prometheus alerts for a Trifecta cluster. List this file under rule_files in prometheus.yml; see
# trifecta-cluster(7), "Monitoring", for the rest of the configuration. Each cluster needs its own job, with
# a name that begins with "trifecta".
groups:
  - name: trifecta
    rules:
      # Availability.

      - alert: TrifectaNoNodeAnswers
        expr: max by (job) (up{job=~"trifecta.*"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No node of {{ $labels.job }} is responding.
          description: >-
            Prometheus cannot reach any node. On each machine, check whether trifectad is running (systemctl
            status trifectad) and why it exited (journalctl -u trifectad).

      - alert: TrifectaNoQuorum
        expr: max by (job) (trifecta_partitions_without_quorum) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Some words of {{ $labels.job }} cannot be read or written.
          description: >-
            {{ $value }} partitions have too few live replicas for a quorum. Restart the nodes that are down
            to restore service. Only if they are permanently lost, see trifecta-cluster(7),
            "A lost majority".

      - alert: TrifectaNodeDown
        expr: max by (job, peer) (trifecta_peer_up) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.peer }} is down.
          description: >-
            No other node can reach {{ $labels.peer }}. Reads and writes continue, but the cluster tolerates
            fewer further failures (see 'trifecta cluster-status'). Check the machine and journalctl -u
            trifectad, then start the node; it catches up automatically. If it is permanently lost, see
            trifecta-cluster(7), "A machine is lost".

      - alert: TrifectaUnderReplicated
        expr: max by (job) (trifecta_partitions_under_replicated) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Some partitions of {{ $labels.job }} are under-replicated.
          description: >-
            {{ $value }} partitions have had fewer live replicas than replication_factor for 30 minutes.
            Start, replace or remove the nodes that are down (trifecta-cluster(7), "A machine is lost");
            replicas are then rebuilt automatically. If all nodes are up, 'trifecta cluster-status' shows
            what the cluster is waiting for.

      - alert: TrifectaTwoClusters
        expr: count by (job) (count by (job, cluster_id) (trifecta_node_info{cluster_id!=""})) > 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The nodes of {{ $labels.job }} form {{ $value }} separate clusters.
          description: >-
            Each cluster has data that the others lack. 'trifecta --node ADDRESS cluster-status' shows which
            nodes belong together. Nodes evicted by 'cluster recover' must stay offline; see
            trifecta-cluster(7), "A lost majority". If the clusters are meant to be separate, give each its
            own job.

      - alert: TrifectaNodeNotReady
        expr: trifecta_ready == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} is running but not ready.
          description: >-
            'trifecta --node {{ $labels.instance }} health' shows why (with TLS, use --node https://...):
            the node is starting, joining or draining, or cannot find its cluster. A drained node must be
            restarted.

      # Search nodes.

      # trifecta_peer_up covers only replicas, so that removing a search node raises no alert.
      - alert: TrifectaSearchNodeDown
        expr: up == 0 and on (job, instance) last_over_time(trifecta_mirror_partitions[1d]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Search node {{ $labels.instance }} is down.
          description: >-
            No data is at risk, but other nodes must serve its searches. Start it again, or remove it from
            the targets of Prometheus. It leaves the cluster by itself after an hour.

      - alert: TrifectaMirrorBehind
        expr: trifecta_mirror_partitions_behind > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Search node {{ $labels.instance }} is behind in {{ $value }} partitions.
          description: >-
            It passes searches of them to the replicas, which is slower. This is normal during a large load.
            Otherwise check its free disk space, its CPU and its link to the replicas.

      - alert: TrifectaMirrorStale
        expr: trifecta_mirror_age_seconds > 30 unless trifecta_mirror_partitions_behind > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Search node {{ $labels.instance }} last caught up {{ $value | humanizeDuration }} ago.
          description: >-
            It cannot reach a quorum of replicas. It stays ready, but beyond max_staleness its searches get
            503 unless they name consistency=one. Restore the link, or send its clients to other nodes.

      # Storage.

      - alert: TrifectaDiskFull
        expr: trifecta_storage_disk_full == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The disk of {{ $labels.instance }} is full; the node accepts only deletions.
          description: >-
            Free some space on the disk of the data directory; writes then resume automatically. Reads are
            not affected.

      # A bulk load is not a trend. Both the first and the last two of the past six hours must predict a full
      # disk within a day; a load of up to two hours never falls into both windows.
      - alert: TrifectaDiskFillsUp
        expr: >-
          trifecta_disk_free_bytes < 2 * 1024 ^ 3
          or (trifecta_disk_free_bytes
          and predict_linear(trifecta_disk_free_bytes[2h], 24 * 3600) < 0
          and predict_linear(trifecta_disk_free_bytes[2h] offset 4h, 24 * 3600) < 0)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} is nearly full.
          description: >-
            {{ $value | humanize1024 }}B is free, which is less than 2 GiB or less than one day of growth.
            Free some space, enlarge the disk, or add a node to take over part of the data.

      - alert: TrifectaCheckpointsFail
        expr: increase(trifecta_checkpoint_failures_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Checkpoints are failing on {{ $labels.instance }}.
          description: >-
            No data is lost, but memory use and the write-ahead log keep growing, and the node rejects
            writes when they reach their limits. See journalctl -u trifectad for the cause, usually a full
            or failing disk.

      - alert: TrifectaCheckpointLate
        expr: >-
          trifecta_wal_bytes > trifecta_wal_limit_bytes
          and time() - trifecta_last_checkpoint_time_seconds > 1800
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A checkpoint is overdue on {{ $labels.instance }}.
          description: >-
            The write-ahead log holds {{ $value | humanize1024 }}B, all of which must be replayed at the
            next start. The disk is too slow for the write load; check trifecta_wal_sync_seconds_total and
            other users of the disk.

      - alert: TrifectaStorageDamaged
        expr: trifecta_storage_damaged == 1
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} has corrupt files.
          description: >-
            journalctl -u trifectad names the files. The node refetches the data from other replicas
            automatically, but has not succeeded for 15 minutes; check that they are up. Then find the cause
            (disk, controller or memory) and replace the faulty hardware before other replicas are affected.

      - alert: TrifectaIndexIncomplete
        expr: trifecta_index_incomplete == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} refuses some searches of items.
          description: >-
            It is rebuilding its index, and no data is lost. journalctl -u trifectad shows the progress, or
            what it lacks, which is usually disk space.

      - alert: TrifectaIndexBehind
        expr: trifecta_index_lag_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The index of {{ $labels.instance }} is more than a minute behind its writes.
          description: >-
            Searches find the new items, but are much slower. Check the node's CPU and disk, or load with a
            lower --parallel.

      # Collections and backups.

      # Each node counts the entries that it stores, so a node that is down or removed must not count as a loss.
      - alert: TrifectaCollectionHalved
        expr: >-
          sum by (job, collection) (trifecta_collection_entries)
          <= (sum by (job, collection) (trifecta_collection_entries offset 1h and on (job, instance) up == 1) >= 100) / 2
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Collection {{ $labels.collection }} has lost half of its entries within an hour.
          description: >-
            'journalctl -u trifectad | grep collection' on each node shows who replaced or synced it. Load a
            complete file or restore a backup, and check the collection's max_loss.

      # 'trifecta backup --metrics-file' writes this metric for the textfile collector of the node exporter.
      - alert: TrifectaBackupOld
        expr: time() - trifecta_backup_time_seconds > 26 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The last complete backup on {{ $labels.instance }} is more than a day old.
          description: >-
            Run the backup's command by hand to see why it fails, and check that its schedule is still active.

      # Maintenance.

      - alert: TrifectaHintsRemain
        expr: trifecta_hints > 0 and trifecta_cluster_members_live == trifecta_cluster_members
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} cannot deliver its hints.
          description: >-
            All replicas are up, but {{ $value }} hints are still undelivered. Check the logs of the other
            nodes for a full disk or a rejected token.

      - alert: TrifectaClockSkew
        expr: min by (job, peer) (abs(trifecta_peer_clock_offset_seconds)) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The clock of {{ $labels.peer }} is off by {{ $value | humanizeDuration }}.
          description: >-
            All other nodes report this skew. The cluster time outvotes one wrong clock, but perhaps not a
            second. Synchronize the machine with NTP (check with 'timedatectl').

      - alert: TrifectaCertificateExpires
        expr: trifecta_certificate_expiry_time_seconds - time() < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          description: >-
            After that, clients and peers cannot connect to the node. Replace the certificate and reload;
            see trifecta-cluster(7), "TLS".

      # Slow or failing requests.

      - alert: TrifectaRequestsFail
        expr: >-
          sum by (job, instance) (rate(trifecta_http_request_duration_seconds_count{code=~"5..",route=~"/search.*|/nodes.*|/api/.*|/1/.*"}[3m]))
          / sum by (job, instance) (rate(trifecta_http_request_duration_seconds_count{route=~"/search.*|/nodes.*|/api/.*|/1/.*"}[3m]))
          > 0.01
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests to {{ $labels.instance }} are failing.'
          description: >-
            The "detail" of an error response gives the cause. To see it, send a request by hand ('trifecta
            --node {{ $labels.instance }} search tri'; with TLS, use --node https://...). 503 means too few
            live replicas or overload, 504 a slow node, and 507 a full disk.

      - alert: TrifectaSearchesTooCostly
        expr: >-
          sum by (job, instance) (rate(trifecta_search_budget_exceeded_total[5m]))
          / sum by (job, instance) (rate(trifecta_http_request_duration_seconds_count{route=~"/search.*|/nodes.*|/api/.*|/1/.*"}[5m]))
          > 0.01
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests to {{ $labels.instance }} are searches that cost too much.'
          description: >-
            They get 422 search_too_costly, which clients do not retry. If they come from your pages, ask
            for fewer facets or highlights, or raise search_key_budget. Otherwise set search_key_rate, or
            revoke the key.

      - alert: TrifectaRequestsSlow
        expr: >-
          sum by (job, instance) (rate(trifecta_slow_requests_total{lane="client"}[5m]))
          / sum by (job, instance) (rate(trifecta_http_request_duration_seconds_count{route=~"/search.*|/nodes.*|/api/.*|/1/.*"}[5m]))
          > 0.01
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests to {{ $labels.instance }} are slow.'
          description: >-
            'journalctl -u trifectad | grep "slow request"' shows where each request spent its time: in the
            queue (overload), in the local store (slow disk), or waiting for peers, which are listed by
            address.

      - alert: TrifectaPeerSlow
        expr: >-
          histogram_quantile(0.9, sum by (job, peer, le)
          (rate(trifecta_peer_request_duration_seconds_bucket{lane=~"read|write"}[5m]))) > 0.2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.peer }} is responding slowly to its peers.
          description: >-
            Its 90th percentile latency for peer requests is {{ $value | humanizeDuration }}. Check its disk
            (trifecta_wal_sync_seconds_total), load and network.

      - alert: TrifectaOverloaded
        expr: min_over_time(trifecta_http_requests_waiting{lane="client"}[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Requests are queuing on {{ $labels.instance }}.
          description: >-
            All workers have been busy for several minutes. When the queue reaches max_queue, clients get
            503. Spread the requests over all nodes, or add cores or search nodes. If the CPU is idle, the
            "slow request" log lines show what the requests are waiting for.

      - alert: TrifectaExpiryBehind
        expr: trifecta_expiry_lag_seconds > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Expired entries are piling up on {{ $labels.instance }}.
          description: >-
            Searches and counts still include them. If trifecta_expiry_backlog is falling, many expired at
            once, and the node will catch up. Otherwise run 'trifecta cluster-status': deleting them needs a
            quorum, disk space and correct clocks.
