# What daemon/packaging/alerts.yml does with made-up series: promtool test rules tests/clients/alerts_test.yml
# (tests/clients/test_monitoring.py runs it). Each story has what must fire and what must not.
rule_files: [../../daemon/packaging/alerts.yml]
evaluation_interval: 1m

tests:
  - name: A node that all others miss is down; one that only some miss is not
    interval: 1m
    input_series:
      - {series: 'trifecta_peer_up{job="trifecta",instance="db1:8000",peer="db3:8000"}', values: '1 0x10'}
      - {series: 'trifecta_peer_up{job="trifecta",instance="db2:8000",peer="db3:8000"}', values: '1 0x10'}
      - {series: 'trifecta_peer_up{job="trifecta",instance="db1:8000",peer="db2:8000"}', values: '0x11'}
      - {series: 'trifecta_peer_up{job="trifecta",instance="db3:8000",peer="db2:8000"}', values: '1x11'}
    alert_rule_test:
      - {alertname: TrifectaNodeDown, eval_time: 1m}
      - alertname: TrifectaNodeDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, job: trifecta, peer: 'db3:8000'}
            exp_annotations:
              summary: Node db3:8000 is down.
              description: >-
                No other node can reach db3:8000. Reads and writes continue, but the cluster tolerates fewer
                further failures (see 'trifecta cluster-status'). Check the machine and journalctl -u
                trifectad, then start the node; it catches up automatically. If it is permanently lost, see
                trifecta-cluster(7), "A machine is lost".

  - name: A cluster of which nothing answers has nobody else to tell it
    interval: 1m
    input_series:
      - {series: 'up{job="trifecta",instance="db1:8000"}', values: '1 0x10'}
      - {series: 'up{job="trifecta",instance="db2:8000"}', values: '1 1 1 0x10'}
      - {series: 'up{job="shop",instance="web1:80"}', values: '0x11'}
    alert_rule_test:
      - {alertname: TrifectaNoNodeAnswers, eval_time: 2m}
      - alertname: TrifectaNoNodeAnswers
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: trifecta}
            exp_annotations:
              summary: No node of trifecta is responding.
              description: >-
                Prometheus cannot reach any node. On each machine, check whether trifectad is running
                (systemctl status trifectad) and why it exited (journalctl -u trifectad).

  - name: The clock that is off is that which all others find off
    interval: 1m
    input_series:
      - {series: 'trifecta_peer_clock_offset_seconds{job="trifecta",instance="db1:8000",peer="db2:8000"}', values: '0.002x20'}
      - {series: 'trifecta_peer_clock_offset_seconds{job="trifecta",instance="db1:8000",peer="db3:8000"}', values: '-2x20'}
      - {series: 'trifecta_peer_clock_offset_seconds{job="trifecta",instance="db2:8000",peer="db1:8000"}', values: '-0.002x20'}
      - {series: 'trifecta_peer_clock_offset_seconds{job="trifecta",instance="db2:8000",peer="db3:8000"}', values: '-2x20'}
      - {series: 'trifecta_peer_clock_offset_seconds{job="trifecta",instance="db3:8000",peer="db1:8000"}', values: '2x20'}
      - {series: 'trifecta_peer_clock_offset_seconds{job="trifecta",instance="db3:8000",peer="db2:8000"}', values: '2x20'}
    promql_expr_test:
      - expr: count by (alertname, peer) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="TrifectaClockSkew",peer="db3:8000"}', value: 1}]

  - name: One slow request in a hundred is worth a look, one in a thousand is not
    interval: 1m
    input_series:
      - {series: 'trifecta_slow_requests_total{job="trifecta",instance="db1:8000",lane="client"}', values: '0+60x30'}
      - {series: 'trifecta_slow_requests_total{job="trifecta",instance="db2:8000",lane="client"}', values: '0+3x30'}
      - {series: 'trifecta_http_request_duration_seconds_count{job="trifecta",instance="db1:8000",route="/search",code="200"}', values: '0+3000x30'}
      - {series: 'trifecta_http_request_duration_seconds_count{job="trifecta",instance="db2:8000",route="/search",code="200"}', values: '0+3000x30'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="TrifectaRequestsSlow",instance="db1:8000"}', value: 1}]

  - name: Requests that fail are counted against those of clients, not against probes
    interval: 1m
    input_series:
      - {series: 'trifecta_http_request_duration_seconds_count{job="trifecta",instance="db1:8000",route="/search",code="503"}', values: '0+6x30'}
      - {series: 'trifecta_http_request_duration_seconds_count{job="trifecta",instance="db1:8000",route="/search",code="200"}', values: '0+300x30'}
      - {series: 'trifecta_http_request_duration_seconds_count{job="trifecta",instance="db1:8000",route="/live",code="200"}', values: '0+9000x30'}
      - {series: 'trifecta_http_request_duration_seconds_count{job="trifecta",instance="db2:8000",route="/ready",code="503"}', values: '0+60x30'}
      - {series: 'trifecta_http_request_duration_seconds_count{job="trifecta",instance="db2:8000",route="/search",code="200"}', values: '0+300x30'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="TrifectaRequestsFail",instance="db1:8000"}', value: 1}]

  - name: Requests that failed for half a minute are over before anybody could look
    interval: 15s
    input_series:
      - {series: 'trifecta_http_request_duration_seconds_count{job="trifecta",instance="db1:8000",route="/search",code="503"}', values: '0x39 100 200 300x80'}
      - {series: 'trifecta_http_request_duration_seconds_count{job="trifecta",instance="db1:8000",route="/search",code="200"}', values: '0+100x125'}
    alert_rule_test:
      - {alertname: TrifectaRequestsFail, eval_time: 15m}
      - {alertname: TrifectaRequestsFail, eval_time: 16m}

  - name: Nodes of one job that are of two clusters
    interval: 1m
    input_series:
      - {series: 'trifecta_node_info{job="trifecta",instance="db1:8000",cluster_id="a"}', values: '1x20'}
      - {series: 'trifecta_node_info{job="trifecta",instance="db2:8000",cluster_id="b"}', values: '1x20'}
      - {series: 'trifecta_node_info{job="trifecta",instance="db3:8000"}', values: '1x20'}
      - {series: 'trifecta_node_info{job="trifecta-test",instance="t1:8000",cluster_id="c"}', values: '1x20'}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="TrifectaTwoClusters",job="trifecta"}', value: 1}]

  - name: Everything that one node says of itself
    interval: 1m
    input_series:
      - {series: 'trifecta_ready{job="trifecta",instance="joins:8000"}', values: '0x60'}
      - {series: 'trifecta_ready{job="trifecta",instance="restarts:8000"}', values: '1 1 0x10 1x50'}
      - {series: 'trifecta_storage_disk_full{job="trifecta",instance="full:8000"}', values: '1x60'}
      - {series: 'trifecta_disk_free_bytes{job="trifecta",instance="small:8000"}', values: '1e9x60'}
      - {series: 'trifecta_disk_free_bytes{job="trifecta",instance="fine:8000"}', values: '50e9-1e6x60'}
      - {series: 'trifecta_checkpoint_failures_total{job="trifecta",instance="fails:8000"}', values: '0+60x60'}
      - {series: 'trifecta_checkpoint_failures_total{job="trifecta",instance="failed:8000"}', values: '0 1x60'}
      - {series: 'trifecta_storage_damaged{job="trifecta",instance="damaged:8000"}', values: '1x60'}
      - {series: 'trifecta_hints{job="trifecta",instance="stuck:8000"}', values: '7x60'}
      - {series: 'trifecta_cluster_members{job="trifecta",instance="stuck:8000"}', values: '3x60'}
      - {series: 'trifecta_cluster_members_live{job="trifecta",instance="stuck:8000"}', values: '3x60'}
      - {series: 'trifecta_hints{job="trifecta",instance="waits:8000"}', values: '7x60'}
      - {series: 'trifecta_cluster_members{job="trifecta",instance="waits:8000"}', values: '3x60'}
      - {series: 'trifecta_cluster_members_live{job="trifecta",instance="waits:8000"}', values: '2x60'}
      - {series: 'trifecta_http_requests_waiting{job="trifecta",instance="busy:8000",lane="client"}', values: '9x60'}
      - {series: 'trifecta_http_requests_waiting{job="trifecta",instance="calm:8000",lane="client"}', values: '9 0x60'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="TrifectaNodeNotReady",instance="joins:8000"}', value: 1}
          - {labels: '{alertname="TrifectaDiskFull",instance="full:8000"}', value: 1}
          - {labels: '{alertname="TrifectaDiskFillsUp",instance="small:8000"}', value: 1}
          - {labels: '{alertname="TrifectaCheckpointsFail",instance="fails:8000"}', value: 1}
          - {labels: '{alertname="TrifectaStorageDamaged",instance="damaged:8000"}', value: 1}
          - {labels: '{alertname="TrifectaHintsRemain",instance="stuck:8000"}', value: 1}
          - {labels: '{alertname="TrifectaOverloaded",instance="busy:8000"}', value: 1}

  - name: A disk that fills up hour after hour is told, one that took a single bulk load is not
    interval: 1m
    input_series:
      - {series: 'trifecta_disk_free_bytes{job="trifecta",instance="shrinks:8000"}', values: '100e9-100e6x720'}
      # 5 GB each hour, as a job of cron loads them.
      - {series: 'trifecta_disk_free_bytes{job="trifecta",instance="hourly:8000"}', values: '80e9x59 75e9x59 70e9x59 65e9x59 60e9x59 55e9x59 50e9x59 45e9x59 40e9x59 35e9x59 30e9x59 25e9x59'}
      # 10 GB within 10 minutes on a new node, 30 GB within two hours on an old one, then nothing more.
      - {series: 'trifecta_disk_free_bytes{job="trifecta",instance="loaded:8000"}', values: '100e9-1e9x10 90e9x710'}
      - {series: 'trifecta_disk_free_bytes{job="trifecta",instance="reloaded:8000"}', values: '100e9x240 100e9-250e6x120 70e9x360'}
    promql_expr_test:
      # Whatever has fired within the twelve hours.
      - expr: count by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[12h]))
        eval_time: 12h
        exp_samples:
          - {labels: '{alertname="TrifectaDiskFillsUp",instance="shrinks:8000"}', value: 1}
          - {labels: '{alertname="TrifectaDiskFillsUp",instance="hourly:8000"}', value: 1}

  - name: Times are held against the clock, which begins at 1970 here
    interval: 1m
    input_series:
      - {series: 'trifecta_certificate_expiry_time_seconds{job="trifecta",instance="old:8000"}', values: '864000x120'}
      - {series: 'trifecta_certificate_expiry_time_seconds{job="trifecta",instance="new:8000"}', values: '8640000x120'}
      - {series: 'trifecta_wal_bytes{job="trifecta",instance="late:8000"}', values: '3e8x120'}
      - {series: 'trifecta_wal_limit_bytes{job="trifecta",instance="late:8000"}', values: '2e8x120'}
      - {series: 'trifecta_last_checkpoint_time_seconds{job="trifecta",instance="late:8000"}', values: '0x120'}
      - {series: 'trifecta_wal_bytes{job="trifecta",instance="quiet:8000"}', values: '1e8x120'}
      - {series: 'trifecta_wal_limit_bytes{job="trifecta",instance="quiet:8000"}', values: '2e8x120'}
      - {series: 'trifecta_last_checkpoint_time_seconds{job="trifecta",instance="quiet:8000"}', values: '0x120'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - {labels: '{alertname="TrifectaCertificateExpires",instance="old:8000"}', value: 1}
          - {labels: '{alertname="TrifectaCheckpointLate",instance="late:8000"}', value: 1}

  - name: Words with too few copies, and without a quorum
    interval: 1m
    input_series:
      - {series: 'trifecta_partitions_under_replicated{job="trifecta",instance="db1:8000"}', values: '64x60'}
      - {series: 'trifecta_partitions_without_quorum{job="trifecta",instance="db1:8000"}', values: '0 0 20x58'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="TrifectaNoQuorum"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="TrifectaNoQuorum"}', value: 1}
          - {labels: '{alertname="TrifectaUnderReplicated"}', value: 1}

  - name: A node that is slow to others, by its reads and writes alone
    interval: 1m
    input_series:
      - {series: 'trifecta_peer_request_duration_seconds_bucket{job="trifecta",instance="db1:8000",peer="slow:8000",lane="read",le="0.2"}', values: '0+50x30'}
      - {series: 'trifecta_peer_request_duration_seconds_bucket{job="trifecta",instance="db1:8000",peer="slow:8000",lane="read",le="0.5"}', values: '0+100x30'}
      - {series: 'trifecta_peer_request_duration_seconds_bucket{job="trifecta",instance="db1:8000",peer="slow:8000",lane="read",le="+Inf"}', values: '0+100x30'}
      - {series: 'trifecta_peer_request_duration_seconds_bucket{job="trifecta",instance="db1:8000",peer="fine:8000",lane="background",le="0.2"}', values: '0+0x30'}
      - {series: 'trifecta_peer_request_duration_seconds_bucket{job="trifecta",instance="db1:8000",peer="fine:8000",lane="background",le="0.5"}', values: '0+100x30'}
      - {series: 'trifecta_peer_request_duration_seconds_bucket{job="trifecta",instance="db1:8000",peer="fine:8000",lane="background",le="+Inf"}', values: '0+100x30'}
    promql_expr_test:
      - expr: count by (alertname, peer) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="TrifectaPeerSlow",peer="slow:8000"}', value: 1}]

  - name: A backlog of expired entries that lasts
    interval: 1m
    input_series:
      - {series: 'trifecta_expiry_lag_seconds{job="trifecta",instance="stuck:8000"}', values: '0+60x30'}
      - {series: 'trifecta_expiry_lag_seconds{job="trifecta",instance="fine:8000"}', values: '5x30'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="TrifectaExpiryBehind",instance="stuck:8000"}', value: 1}]

  - name: Failures on Algolia's routes count
    interval: 1m
    input_series:
      - {series: 'trifecta_http_request_duration_seconds_count{job="trifecta",instance="db1:8000",route="/1/indexes/*/queries",code="504"}', values: '0+60x30'}
      - {series: 'trifecta_slow_requests_total{job="trifecta",instance="db1:8000",lane="client"}', values: '0+60x30'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="TrifectaRequestsFail",instance="db1:8000"}', value: 1}
          - {labels: '{alertname="TrifectaRequestsSlow",instance="db1:8000"}', value: 1}

  - name: An index that stays incomplete is reported, and a short rebuild is not
    interval: 1m
    input_series:
      - {series: 'trifecta_index_incomplete{job="trifecta",instance="db1:8000"}', values: '1x30'}
      - {series: 'trifecta_index_incomplete{job="trifecta",instance="db2:8000"}', values: '0x15 1x5'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="TrifectaIndexIncomplete",instance="db1:8000"}', value: 1}

  - name: A search node that is cut off is reported soon, and one that is behind only after a long time
    interval: 1m
    input_series:
      - {series: 'trifecta_mirror_age_seconds{job="trifecta",instance="cut:8000"}', values: '0+60x30'}
      - {series: 'trifecta_mirror_partitions_behind{job="trifecta",instance="cut:8000"}', values: '0x30'}
      - {series: 'trifecta_mirror_age_seconds{job="trifecta",instance="slow:8000"}', values: '0+60x30'}
      - {series: 'trifecta_mirror_partitions_behind{job="trifecta",instance="slow:8000"}', values: '2x30'}
      - {series: 'trifecta_mirror_age_seconds{job="trifecta",instance="well:8000"}', values: '0.25x30'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="TrifectaMirrorStale",instance="cut:8000"}', value: 1}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="TrifectaMirrorStale",instance="cut:8000"}', value: 1}
          - {labels: '{alertname="TrifectaMirrorBehind",instance="slow:8000"}', value: 1}

  - name: A search node that died is reported, and one that was removed is not
    interval: 1m
    input_series:
      - {series: 'up{job="trifecta",instance="db1:8000"}', values: '1x40'}
      - {series: 'up{job="trifecta",instance="removed:8000"}', values: '1 stale'}
      - {series: 'trifecta_mirror_partitions{job="trifecta",instance="removed:8000"}', values: '4 stale'}
      - {series: 'up{job="trifecta",instance="dead:8000"}', values: '1 0x40'}
      - {series: 'trifecta_mirror_partitions{job="trifecta",instance="dead:8000"}', values: '4 stale'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="TrifectaSearchNodeDown",instance="dead:8000"}', value: 1}

  - name: Searches that are refused as too costly are reported, but not a rare one
    interval: 1m
    input_series:
      - {series: 'trifecta_search_budget_exceeded_total{job="trifecta",instance="db1:8000"}', values: '0+600x35'}
      - {series: 'trifecta_http_request_duration_seconds_count{job="trifecta",instance="db1:8000",route="/1/indexes/*/queries",code="422"}', values: '0+600x35'}
      - {series: 'trifecta_search_budget_exceeded_total{job="trifecta",instance="db2:8000"}', values: '0+1x35'}
      - {series: 'trifecta_http_request_duration_seconds_count{job="trifecta",instance="db2:8000",route="/search",code="200"}', values: '0+600x35'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="TrifectaSearchesTooCostly",instance="db1:8000"}', value: 1}

  - name: A collection that has halved is told; one whose nodes are down or removed is not
    interval: 10m
    input_series:
      - {series: 'trifecta_collection_entries{job="trifecta",instance="db1:8000",collection="shop"}', values: '5000x7 3x9'}
      - {series: 'trifecta_collection_entries{job="trifecta",instance="db1:8000",collection="cities"}', values: '900x17'}
      - {series: 'trifecta_collection_entries{job="trifecta",instance="db2:8000",collection="cities"}', values: '900x7'}
      - {series: 'trifecta_collection_entries{job="trifecta",instance="search1:8000",collection="cities"}', values: '900x7 stale'}
      - {series: 'up{job="trifecta",instance="db1:8000"}', values: '1x17'}
      - {series: 'up{job="trifecta",instance="db2:8000"}', values: '1x7 0x9'}
      - {series: 'up{job="trifecta",instance="search1:8000"}', values: '1x7 stale'}
    alert_rule_test:
      - {alertname: TrifectaCollectionHalved, eval_time: 73m}
      - alertname: TrifectaCollectionHalved
        eval_time: 83m
        exp_alerts:
          - exp_labels: {severity: critical, job: trifecta, collection: shop}
            exp_annotations:
              summary: Collection shop has lost half of its entries within an hour.
              description: >-
                'journalctl -u trifectad | grep collection' on each node shows who replaced or synced it. Load a
                complete file or restore a backup, and check the collection's max_loss.
      - {alertname: TrifectaCollectionHalved, eval_time: 153m}

  - name: An index that stays behind is told; the lag of a load is not
    interval: 1m
    input_series:
      - {series: 'trifecta_index_lag_seconds{job="trifecta",instance="db1:8000"}', values: '0+60x10'}
      - {series: 'trifecta_index_lag_seconds{job="trifecta",instance="db2:8000"}', values: '30x10'}
    alert_rule_test:
      - alertname: TrifectaIndexBehind
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: warning, job: trifecta, instance: 'db1:8000'}
            exp_annotations:
              summary: The index of db1:8000 is more than a minute behind its writes.
              description: >-
                Searches find the new items, but are much slower. Check the node's CPU and disk, or load with a
                lower --parallel.

  - name: A nightly backup that was missed is told
    interval: 1m
    input_series:
      - {series: 'trifecta_backup_time_seconds{job="node",instance="db1:9100"}', values: '0x1630'}
    alert_rule_test:
      - {alertname: TrifectaBackupOld, eval_time: 25h}
      - alertname: TrifectaBackupOld
        eval_time: 27h
        exp_alerts:
          - exp_labels: {severity: warning, job: node, instance: 'db1:9100'}
            exp_annotations:
              summary: The last complete backup on db1:9100 is more than a day old.
              description: >-
                Run the backup's command by hand to see why it fails, and check that its schedule is still active.
