# Unit tests of alerts.yml. Run: promtool test rules alerts-test.yml
# Each test has series that must fire an alert, and similar ones that must not. It asserts the
# complete set of firing alerts, so an alert that fires without cause also fails it.
rule_files:
  - alerts.yml
evaluation_interval: 30s

tests:
  - name: A cluster loses its leader, and another cluster loses a follower
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x10}
      - {series: 'up{job="synod",cluster="a",instance="2"}', values: 1 1 0x8}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 0x10}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="2"}', values: 1 1 stale}
      - {series: 'synod_peer_is_up{job="synod",cluster="a",instance="1",peer="2"}', values: 1 1 0x8}
      - {series: 'up{job="synod",cluster="b",instance="3"}', values: 1x10}
      - {series: 'up{job="synod",cluster="b",instance="4"}', values: 1 1 0x8}
      - {series: 'synod_is_leader{job="synod",cluster="b",instance="3"}', values: 1x10}
      - {series: 'synod_peer_is_up{job="synod",cluster="b",instance="3",peer="4"}', values: 1 1 0x8}
      - {series: 'synod_peer_is_up{job="synod",cluster="b",instance="3",peer="5"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="SynodNoLeader",cluster="a"}', value: 1}
          - {labels: '{alertname="SynodNodeDown",cluster="a",instance="2"}', value: 1}
          - {labels: '{alertname="SynodNodeDown",cluster="b",instance="4"}', value: 1}
          - {labels: '{alertname="SynodPeerUnreachable",cluster="b"}', value: 1}

  - name: The state machine hangs in one cluster, so its leader never steps down
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x10}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x10}
      - {series: 'synod_is_ready{job="synod",cluster="a",instance="1"}', values: 1 0x9}
      - {series: 'up{job="synod",cluster="b",instance="2"}', values: 1x10}
      - {series: 'synod_is_leader{job="synod",cluster="b",instance="2"}', values: 1x10}
      - {series: 'synod_is_ready{job="synod",cluster="b",instance="2"}', values: 1x10}
      - {series: 'synod_is_ready{job="synod",cluster="b",instance="3"}', values: 0x10}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="SynodNoLeader",cluster="a"}', value: 1}

  - name: A disk hangs in one cluster, the followers of another lose contact, and a third is healthy
    interval: 1m
    input_series:
      - {series: 'synod_voters{job="synod",cluster="a",instance="1"}', values: 3x10}
      - {series: 'synod_voters_needed{job="synod",cluster="a",instance="1"}', values: 2x10}
      - {series: 'synod_is_ready{job="synod",cluster="a",instance="1"}', values: 1x10}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x10}
      - {series: 'synod_can_take_over{job="synod",cluster="a",instance="1"}', values: 1x10}
      - {series: 'synod_voters{job="synod",cluster="a",instance="2"}', values: 3x10}
      - {series: 'synod_voters_needed{job="synod",cluster="a",instance="2"}', values: 2x10}
      - {series: 'synod_is_ready{job="synod",cluster="a",instance="2"}', values: 1x10}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="2"}', values: 0x10}
      - {series: 'synod_can_take_over{job="synod",cluster="a",instance="2"}', values: 1x10}
      - {series: 'synod_voters{job="synod",cluster="a",instance="3"}', values: 3x10}
      - {series: 'synod_voters_needed{job="synod",cluster="a",instance="3"}', values: 2x10}
      - {series: 'synod_is_ready{job="synod",cluster="a",instance="3"}', values: 0x10}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="3"}', values: 0x10}
      - {series: 'synod_can_take_over{job="synod",cluster="a",instance="3"}', values: 0x10}
      - {series: 'synod_voters{job="synod",cluster="b",instance="4"}', values: 3x10}
      - {series: 'synod_voters_needed{job="synod",cluster="b",instance="4"}', values: 2x10}
      - {series: 'synod_is_ready{job="synod",cluster="b",instance="4"}', values: 1x10}
      - {series: 'synod_is_leader{job="synod",cluster="b",instance="4"}', values: 1x10}
      - {series: 'synod_can_take_over{job="synod",cluster="b",instance="4"}', values: 1x10}
      - {series: 'synod_voters{job="synod",cluster="b",instance="5"}', values: 3x10}
      - {series: 'synod_voters_needed{job="synod",cluster="b",instance="5"}', values: 2x10}
      - {series: 'synod_is_ready{job="synod",cluster="b",instance="5"}', values: 1x10}
      - {series: 'synod_is_leader{job="synod",cluster="b",instance="5"}', values: 0x10}
      - {series: 'synod_can_take_over{job="synod",cluster="b",instance="5"}', values: 0x10}
      - {series: 'synod_voters{job="synod",cluster="b",instance="6"}', values: 3x10}
      - {series: 'synod_voters_needed{job="synod",cluster="b",instance="6"}', values: 2x10}
      - {series: 'synod_is_ready{job="synod",cluster="b",instance="6"}', values: 1x10}
      - {series: 'synod_is_leader{job="synod",cluster="b",instance="6"}', values: 0x10}
      - {series: 'synod_can_take_over{job="synod",cluster="b",instance="6"}', values: 0x10}
      - {series: 'synod_voters{job="synod",cluster="c",instance="7"}', values: 3x10}
      - {series: 'synod_voters_needed{job="synod",cluster="c",instance="7"}', values: 2x10}
      - {series: 'synod_is_ready{job="synod",cluster="c",instance="7"}', values: 1x10}
      - {series: 'synod_is_leader{job="synod",cluster="c",instance="7"}', values: 1x10}
      - {series: 'synod_can_take_over{job="synod",cluster="c",instance="7"}', values: 1x10}
      - {series: 'synod_voters{job="synod",cluster="c",instance="8"}', values: 3x10}
      - {series: 'synod_voters_needed{job="synod",cluster="c",instance="8"}', values: 2x10}
      - {series: 'synod_is_ready{job="synod",cluster="c",instance="8"}', values: 1x10}
      - {series: 'synod_is_leader{job="synod",cluster="c",instance="8"}', values: 0x10}
      - {series: 'synod_can_take_over{job="synod",cluster="c",instance="8"}', values: 1x10}
      - {series: 'synod_voters{job="synod",cluster="c",instance="9"}', values: 3x10}
      - {series: 'synod_voters_needed{job="synod",cluster="c",instance="9"}', values: 2x10}
      - {series: 'synod_is_ready{job="synod",cluster="c",instance="9"}', values: 1x10}
      - {series: 'synod_is_leader{job="synod",cluster="c",instance="9"}', values: 0x10}
      - {series: 'synod_can_take_over{job="synod",cluster="c",instance="9"}', values: 1x10}
      - {series: 'up{job="synod",cluster="c",instance="7"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="SynodNodeNotReady",cluster="a",instance="3"}', value: 1}
          - {labels: '{alertname="SynodNoSpareVoter",cluster="a"}', value: 1}
          - {labels: '{alertname="SynodNoSuccessor",cluster="b"}', value: 1}

  - name: All nodes are down
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 0x10}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="SynodNoLeader",cluster="a"}', value: 1}
          - {labels: '{alertname="SynodNodeDown",cluster="a",instance="1"}', value: 1}

  - name: The job has no targets
    interval: 1m
    input_series: []
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="SynodTargetsMissing"}', value: 1}

  - name: One node is unhealthy in every way, and another recovers in time
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_has_failed{job="synod",cluster="a",instance="1"}', values: 0x30}
      - {series: 'synod_has_failed{job="synod",cluster="a",instance="2"}', values: 0x9 1x20}
      - {series: 'synod_is_ready{job="synod",cluster="a",instance="1"}', values: 0 0 1x28}
      - {series: 'synod_is_ready{job="synod",cluster="a",instance="2"}', values: 0x30}
      - {series: 'synod_is_recovering_votes{job="synod",cluster="a",instance="1"}', values: 1 1 0x28}
      - {series: 'synod_is_recovering_votes{job="synod",cluster="a",instance="2"}', values: 1x30}
      - {series: 'synod_warnings{job="synod",cluster="a",instance="1"}', values: 1 1 0x28}
      - {series: 'synod_warnings{job="synod",cluster="a",instance="2"}', values: 1x30}
      - {series: 'synod_first_corrupt_instance{job="synod",cluster="a",instance="1"}', values: 7 7 0x28}
      - {series: 'synod_first_corrupt_instance{job="synod",cluster="a",instance="2"}', values: 7x30}
      - {series: 'synod_journal_has_capacity{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_journal_has_capacity{job="synod",cluster="a",instance="2"}', values: 1x9 0x20}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SynodNodeFailed",cluster="a",instance="2"}', value: 1}
          - {labels: '{alertname="SynodNodeNotReady",cluster="a",instance="2"}', value: 1}
          - {labels: '{alertname="SynodNodeRecoveringVotes",cluster="a",instance="2"}', value: 1}
          - {labels: '{alertname="SynodNodeWarning",cluster="a",instance="2"}', value: 1}
          - {labels: '{alertname="SynodJournalCorrupt",cluster="a",instance="2"}', value: 1}
          - {labels: '{alertname="SynodJournalFull",cluster="a",instance="2"}', value: 1}

  - name: Lag is measured in time, so a busy node that keeps up does not fire
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_chosen_instance{job="synod",cluster="a",instance="1"}', values: 1000000+1000000x30}
      - {series: 'synod_applied_instance{job="synod",cluster="a",instance="1"}', values: 900000+1000000x30}
      - {series: 'synod_applied_instance{job="synod",cluster="a",instance="2"}', values: 1000000+500000x30}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SynodNodeLagging",cluster="a",instance="2"}', value: 1}

  - name: Transfers and membership changes are planned elections
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_elections_won_total{job="synod",cluster="a",instance="1"}', values: 0+1x30}
      - {series: 'synod_leadership_transfers_total{job="synod",cluster="a",instance="1"}', values: 0x30}
      - {series: 'synod_configuration{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_elections_won_total{job="synod",cluster="b",instance="3"}', values: 0+2x30}
      - {series: 'synod_leadership_transfers_total{job="synod",cluster="b",instance="3"}', values: 0+1x30}
      - {series: 'synod_configuration{job="synod",cluster="b",instance="3"}', values: 1+1x30}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SynodFrequentElections",cluster="a"}', value: 1}

  - name: A disk is nearly full or fills steadily, and one is steady
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_disk_free_bytes{job="synod",cluster="a",instance="1"}', values: 5e10x30}
      - {series: 'synod_disk_free_bytes{job="synod",cluster="a",instance="2"}', values: 5e8x30}
      - {series: 'synod_disk_free_bytes{job="synod",cluster="a",instance="3"}', values: 5e10-5e8x30}
      - {series: 'synod_history_size_bytes{job="synod",cluster="a",instance="1"}', values: 0x30}
      - {series: 'synod_history_size_bytes{job="synod",cluster="a",instance="2"}', values: 0x30}
      - {series: 'synod_history_size_bytes{job="synod",cluster="a",instance="3"}', values: 0x30}
      - {series: 'synod_disk_free_bytes{job="synod",cluster="a",instance="4"}', values: 5e10-5e8x30}
      - {series: 'synod_history_size_bytes{job="synod",cluster="a",instance="4"}', values: 0+5e8x30}
      - {series: 'synod_snapshot_needed{job="synod",cluster="a",instance="3"}', values: 0x5 1x24}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SynodDiskSpaceLow",cluster="a",instance="2"}', value: 1}
          - {labels: '{alertname="SynodDiskSpaceLow",cluster="a",instance="3"}', value: 1}
          - {labels: '{alertname="SynodJournalHalfFull",cluster="a",instance="3"}', value: 1}

  - name: Failed snapshots matter only if none succeeds
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_snapshots_failed_total{job="synod",cluster="a",instance="1"}', values: 0+1x30}
      - {series: 'synod_snapshot_instance{job="synod",cluster="a",instance="1"}', values: 5x15 9x14}
      - {series: 'synod_snapshots_failed_total{job="synod",cluster="a",instance="2"}', values: 0+1x30}
      - {series: 'synod_snapshot_instance{job="synod",cluster="a",instance="2"}', values: 5x30}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SynodSnapshotsFailing",cluster="a",instance="2"}', value: 1}

  - name: One failed save and one mismatch of a service are enough
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_snapshot_save_failing{job="synod",cluster="a",instance="1"}', values: 1x5 0x24}
      - {series: 'synod_snapshot_save_failing{job="synod",cluster="a",instance="2"}', values: 0x5 1x24}
      - {series: 'service_mismatches_total{job="synod",cluster="a",instance="1"}', values: 0x30}
      - {series: 'service_mismatches_total{job="synod",cluster="a",instance="2"}', values: 0x5 1x24}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SynodSnapshotsFailing",cluster="a",instance="2"}', value: 1}
          - {labels: '{alertname="SynodServiceMismatch",cluster="a",instance="2"}', value: 1}

  - name: A divergence fires although the remaining nodes agree again at once
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_peer_diverged_instance{job="synod",cluster="a",instance="1"}', values: 0x4 50x25}
      - {series: 'synod_state_agreed_instance{job="synod",cluster="a",instance="1"}', values: 0+100x30}
      - {series: 'synod_peer_diverged_instance{job="synod",cluster="b",instance="3"}', values: 0x30}
      - {series: 'synod_state_agreed_instance{job="synod",cluster="b",instance="3"}', values: 0x30}
      - {series: 'synod_peer_diverged_instance{job="synod",cluster="c",instance="5"}', values: 50x30}
      - {series: 'synod_state_agreed_instance{job="synod",cluster="c",instance="5"}', values: 0x30}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SynodStateDiverged",cluster="a"}', value: 1}
          - {labels: '{alertname="SynodStateDiverged",cluster="c"}', value: 1}

  - name: Five percent of the commits are slow in one cluster
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_stage_duration_seconds_bucket{job="synod",cluster="a",instance="1",stage="commit",le="0.05"}', values: 0+950x30}
      - {series: 'synod_stage_duration_seconds_bucket{job="synod",cluster="a",instance="1",stage="commit",le="0.1"}', values: 0+1000x30}
      - {series: 'synod_stage_duration_seconds_bucket{job="synod",cluster="a",instance="1",stage="commit",le="+Inf"}', values: 0+1000x30}
      - {series: 'synod_stage_duration_seconds_bucket{job="synod",cluster="b",instance="3",stage="commit",le="0.05"}', values: 0+999x30}
      - {series: 'synod_stage_duration_seconds_bucket{job="synod",cluster="b",instance="3",stage="commit",le="0.1"}', values: 0+1000x30}
      - {series: 'synod_stage_duration_seconds_bucket{job="synod",cluster="b",instance="3",stage="commit",le="+Inf"}', values: 0+1000x30}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SynodCommitLatencyHigh",cluster="a"}', value: 1}

  - name: Lasting overload and invalid input fire, and short bursts do not
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_duty_cycle_stalls_total{job="synod",cluster="a",instance="1"}', values: 0x14 2x15}
      - {series: 'synod_duty_cycle_stalls_total{job="synod",cluster="a",instance="2"}', values: 0+1x30}
      - {series: 'synod_ingress_back_pressure_total{job="synod",cluster="a",instance="1"}', values: 0x17 90000x12}
      - {series: 'synod_ingress_back_pressure_total{job="synod",cluster="a",instance="2"}', values: 0+90000x30}
      - {series: 'synod_peer_messages_dropped_total{job="synod",cluster="a",instance="1",reason="corrupted"}', values: 0x17 9x12}
      - {series: 'synod_peer_messages_dropped_total{job="synod",cluster="a",instance="2",reason="corrupted"}', values: 0+1x30}
      - {series: 'synod_client_authentication_failures_total{job="synod",cluster="a",instance="1"}', values: 0x17 9x12}
      - {series: 'synod_client_authentication_failures_total{job="synod",cluster="a",instance="2"}', values: 0+1x30}
      - {series: 'synod_sessions{job="synod",cluster="a",instance="1"}', values: 95x30}
      - {series: 'synod_session_limit{job="synod",cluster="a",instance="1"}', values: 100x30}
      - {series: 'synod_sessions{job="synod",cluster="b",instance="3"}', values: 85x30}
      - {series: 'synod_session_limit{job="synod",cluster="b",instance="3"}', values: 100x30}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SynodDutyCycleStalls",cluster="a",instance="2"}', value: 1}
          - {labels: '{alertname="SynodBackPressure",cluster="a",instance="2"}', value: 1}
          - {labels: '{alertname="SynodPeerMessagesDropped",cluster="a",instance="2"}', value: 1}
          - {labels: '{alertname="SynodAuthenticationFailures",cluster="a",instance="2"}', value: 1}
          - {labels: '{alertname="SynodSessionsNearLimit",cluster="a"}', value: 1}

  - name: One archiver has died, and another has left a gap
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_archive_lag_seconds{job="synod",cluster="a",instance="1"}', values: 0+60x30}
      - {series: 'synod_archive_gaps{job="synod",cluster="a",instance="1"}', values: 0x30}
      - {series: 'synod_archive_lag_seconds{job="synod",cluster="b",instance="2"}', values: 1x30}
      - {series: 'synod_archive_gaps{job="synod",cluster="b",instance="2"}', values: 1x30}
      - {series: 'synod_archive_room_bytes{job="synod",cluster="a",instance="1"}', values: 900x30}
      - {series: 'synod_journal_size_bytes{job="synod",cluster="a",instance="1"}', values: 1000x30}
      - {series: 'synod_archive_room_bytes{job="synod",cluster="b",instance="2"}', values: 1100x30}
      - {series: 'synod_journal_size_bytes{job="synod",cluster="b",instance="2"}', values: 1000x30}
    promql_expr_test:
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SynodArchiveLagging",cluster="a"}', value: 1}
          - {labels: '{alertname="SynodArchiveRoomLow",cluster="a"}', value: 1}
          - {labels: '{alertname="SynodArchiveGap",cluster="b"}', value: 1}

  - name: One certificate and one authority expire soon
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_certificate_expiry_timestamp_seconds{job="synod",cluster="a",instance="1"}', values: 1100000x30}
      - {series: 'synod_certificate_expiry_timestamp_seconds{job="synod",cluster="a",instance="2"}', values: 1300000x30}
      - {series: 'synod_authority_expiry_timestamp_seconds{job="synod",cluster="a",instance="1"}', values: 7900000x30}
      - {series: 'synod_authority_expiry_timestamp_seconds{job="synod",cluster="a",instance="2"}', values: 7700000x30}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SynodCertificateExpiring",cluster="a",instance="1"}', value: 1}
          - {labels: '{alertname="SynodAuthorityExpiring",cluster="a",instance="2"}', value: 1}

  - name: One heap is nearly full, and collectors pause two nodes
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x90}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x90}
      - {series: 'synod_heap_retained_bytes{job="synod",cluster="a",instance="1"}', values: 90x30}
      - {series: 'synod_heap_max_bytes{job="synod",cluster="a",instance="1"}', values: 100x30}
      - {series: 'synod_heap_retained_bytes{job="synod",cluster="a",instance="2"}', values: 80x17 95x12}
      - {series: 'synod_heap_max_bytes{job="synod",cluster="a",instance="2"}', values: 100x30}
      - {series: 'synod_long_pauses_total{job="synod",cluster="a",instance="1",cause="allocation"}', values: 0x15 1x14}
      - {series: 'synod_long_pauses_total{job="synod",cluster="a",instance="2",cause="gc"}', values: 0x15 1x14}
      - {series: 'synod_long_pauses_total{job="synod",cluster="a",instance="3",cause="gc"}', values: 0 1x29}
      - {series: 'synod_long_pauses_total{job="synod",cluster="a",instance="3",cause="snapshot"}', values: 0+1x30}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SynodHeapNearlyFull",cluster="a",instance="1"}', value: 1}
          - {labels: '{alertname="SynodCollectorPauses",cluster="a",instance="1"}', value: 1}
          - {labels: '{alertname="SynodCollectorPauses",cluster="a",instance="2"}', value: 1}

  - name: Callbacks are slow often, once for long, and once briefly
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x90}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x90}
      - {series: 'synod_long_pauses_total{job="synod",cluster="a",instance="1",cause="callback"}', values: 0+1x30}
      - {series: 'synod_long_pauses_total{job="synod",cluster="a",instance="2",cause="callback"}', values: 0x15 1x14}
      - {series: 'synod_pause_seconds_total{job="synod",cluster="a",instance="2",cause="callback"}', values: 0x15 3x14}
      - {series: 'synod_long_pauses_total{job="synod",cluster="a",instance="3",cause="callback"}', values: 0x15 1x14}
      - {series: 'synod_pause_seconds_total{job="synod",cluster="a",instance="3",cause="callback"}', values: 0x15 0.1x14}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SynodSlowCallbacks",cluster="a",instance="1"}', value: 1}
          - {labels: '{alertname="SynodSlowCallbacks",cluster="a",instance="2"}', value: 1}

  - name: A command throws, while other clusters reject queries, catch up and restart
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x90}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x90}
      - {series: 'synod_callback_failures_total{job="synod",cluster="a",instance="1",callback="command"}', values: 0x15 1x14}
      - {series: 'synod_is_ready{job="synod",cluster="a",instance="1"}', values: 1x30}
      - {series: 'synod_callback_failures_total{job="synod",cluster="b",instance="2",callback="query"}', values: 0+9x30}
      - {series: 'synod_callback_failures_total{job="synod",cluster="c",instance="3",callback="command"}', values: 0x15 7x14}
      - {series: 'synod_is_ready{job="synod",cluster="c",instance="3"}', values: 1x14 0 1x14}
      - {series: 'synod_callback_failures_total{job="synod",cluster="d",instance="4",callback="command"}', values: 9x15 7x14}
      - {series: 'synod_duty_cycle_busy_seconds_total{job="synod",cluster="d",instance="4"}', values: 50+1x15 1+1x14}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SynodCallbackFailures",cluster="a"}', value: 1}

  - name: One exchange fills up, and another has ended its day
    interval: 1m
    input_series:
      - {series: 'up{job="synod",cluster="a",instance="1"}', values: 1x90}
      - {series: 'synod_is_leader{job="synod",cluster="a",instance="1"}', values: 1x90}
      - {series: 'exchange_history_used_percent{job="synod",cluster="a",instance="1"}', values: 32+1x30}
      - {series: 'exchange_history_used_percent{job="synod",cluster="b",instance="2"}', values: 90x15 0+1x15}
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="ExchangeHistoryFilling",cluster="a"}', value: 1}
