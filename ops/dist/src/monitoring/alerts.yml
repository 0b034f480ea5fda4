# Prometheus alert rules for Synod. They expect the job name "synod". If the job scrapes several
# clusters, give each cluster's targets a label "cluster", as prometheus.yml does.
# After a change, run: promtool test rules alerts-test.yml
groups:
  - name: synod-availability
    rules:
      # A node whose thread hangs keeps its last synod_is_leader, but is not ready.
      - alert: SynodNoLeader
        expr: |
          group by (job, cluster) (up{job="synod"}) unless on (job, cluster) (
            synod_is_leader == 1 unless on (job, instance) synod_is_ready == 0
          )
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: The cluster has no working leader.
          description: "No node that Prometheus can reach is the leader and ready, so commands are probably not answered."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodnoleader

      - alert: SynodNodeDown
        expr: |
          up{job="synod"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A node cannot be scraped.
          description: "{{ $labels.instance }} is stopped, unreachable or still starting."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodnodedown

      - alert: SynodNodeFailed
        expr: |
          synod_has_failed == 1
        labels:
          severity: critical
        annotations:
          summary: A node has failed.
          description: "{{ $labels.instance }} does not vote until it is restarted. Its log has the cause."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodnodefailed

      - alert: SynodNodeNotReady
        expr: |
          synod_is_ready == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A node is not ready.
          description: "{{ $labels.instance }} runs, but is not ready. GET /ready says why."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodnodenotready

      # A cluster that has no spare voter by design, such as a single node, raises neither alert.
      - alert: SynodNoSpareVoter
        expr: |
          count by (job, cluster) (synod_voters_needed and on (job, instance) synod_is_ready == 1)
          <= max by (job, cluster) (synod_voters_needed < synod_voters)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The cluster cannot lose another voter.
          description: "Too few voters are ready to survive the next failure. Do not stop a node."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodnosparevoter

      - alert: SynodNoSuccessor
        expr: |
          max by (job, cluster) (synod_can_take_over and on (job, instance) synod_is_leader == 0) == 0
          and on (job, cluster) synod_voters_needed < synod_voters
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: No follower could take over.
          description: "No follower is ready and reaches a quorum without the leader. Do not stop the leader."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodnosuccessor

      - alert: SynodPeerUnreachable
        expr: |
          max by (job, cluster, peer) (
            synod_peer_is_up and on (job, instance) (synod_is_leader == 1)
          ) == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The leader does not hear a member.
          description: "Node {{ $labels.peer }} is stopped or partitioned from the leader."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodpeerunreachable

      - alert: SynodNodeLagging
        expr: |
          synod_applied_instance
          < on (job, cluster) group_left () max by (job, cluster) (synod_chosen_instance offset 1m)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A node lags by more than a minute.
          description: "{{ $labels.instance }} has not applied commands that were chosen a minute ago."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodnodelagging

      - alert: SynodNodeRecoveringVotes
        expr: |
          synod_is_recovering_votes == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A node takes no part in elections.
          description: "{{ $labels.instance }} may have lost votes and has not caught up. Do not stop another node."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodnoderecoveringvotes

      - alert: SynodFrequentElections
        expr: |
          sum by (job, cluster) (increase(synod_elections_won_total[15m]))
          - sum by (job, cluster) (increase(synod_leadership_transfers_total[15m]))
          - max by (job, cluster) (changes(synod_configuration[15m])) > 3.5
        labels:
          severity: warning
        annotations:
          summary: The leader changes often.
          description: "There were more than three unplanned elections in 15 minutes."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodfrequentelections

      - alert: SynodTargetsMissing
        expr: |
          absent(up{job="synod"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Prometheus knows no Synod node.
          description: "The job synod has no targets, so no other alert can fire."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodtargetsmissing

  - name: synod-storage
    rules:
      - alert: SynodJournalFull
        expr: |
          synod_journal_has_capacity == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A journal is full.
          description: "{{ $labels.instance }} does not vote, because its disk or its journal is full."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodjournalfull

      - alert: SynodJournalHalfFull
        expr: |
          synod_snapshot_needed == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A journal needs a snapshot.
          description: "{{ $labels.instance }} has used half of the space for its journal, and takes no snapshot unasked."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodjournalhalffull

      - alert: SynodDiskSpaceLow
        expr: |
          synod_disk_free_bytes + synod_history_size_bytes < 2^30
          or predict_linear(synod_disk_free_bytes[6h], 4 * 3600) + predict_linear(synod_history_size_bytes[6h], 4 * 3600) < 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A disk is filling up.
          description: "{{ $labels.instance }} has less than 1 GiB free, or its disk will be full within four hours."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synoddiskspacelow

      - alert: SynodCertificateExpiring
        expr: |
          synod_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: A node's certificate expires soon.
          description: "{{ $labels.instance }} has a certificate that expires within 14 days."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodcertificateexpiring

      - alert: SynodAuthorityExpiring
        expr: |
          synod_authority_expiry_timestamp_seconds - time() < 90 * 86400
        labels:
          severity: warning
        annotations:
          summary: A certificate authority expires soon.
          description: "{{ $labels.instance }} trusts an authority that expires within 90 days."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodauthorityexpiring

      - alert: SynodSnapshotsFailing
        expr: |
          increase(synod_snapshots_failed_total[30m]) > 2.5
          and changes(synod_snapshot_instance[30m]) == 0
          or synod_snapshot_save_failing == 1
        labels:
          severity: warning
        annotations:
          summary: Snapshots fail.
          description: "{{ $labels.instance }} cannot write or fetch a snapshot, so it cannot compact its journal."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodsnapshotsfailing

      - alert: SynodArchiveLagging
        expr: |
          max by (job, cluster) (synod_archive_lag_seconds) > 60
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The archive lags.
          description: "Commands have not been archived for {{ $value | humanizeDuration }}."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodarchivelagging

      - alert: SynodArchiveRoomLow
        expr: |
          synod_archive_room_bytes < synod_journal_size_bytes
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: History will soon be dropped.
          description: "{{ $labels.instance }} drops the log that is not archived after another {{ $value | humanize1024 }}B."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodarchiveroomlow

      - alert: SynodArchiveGap
        expr: |
          max by (job, cluster) (synod_archive_gaps) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The archive has a gap.
          description: "A part of the log was compacted before it was archived."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodarchivegap

      - alert: SynodJournalCorrupt
        expr: |
          synod_first_corrupt_instance > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: A journal is corrupt.
          description: "{{ $labels.instance }} has a corrupt record that its peers have not repaired."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodjournalcorrupt

      - alert: SynodStateDiverged
        expr: |
          group by (job, cluster) (
            synod_peer_diverged_instance > synod_state_agreed_instance
            or delta(synod_peer_diverged_instance[1h]) > 0
          )
        labels:
          severity: critical
        annotations:
          summary: The replicas have different states.
          description: "The state hash of a node differs from that of the others."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodstatediverged

      - alert: SynodServiceMismatch
        expr: |
          service_mismatches_total > 0
        labels:
          severity: critical
        annotations:
          summary: The replicas of an Aeron Cluster service send different messages.
          description: "The service on {{ $labels.instance }} has sent other messages than on the leader."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodservicemismatch

  - name: synod-service
    rules:
      - alert: SynodCommitLatencyHigh
        expr: |
          histogram_quantile(0.99,
            sum by (job, cluster, le) (rate(synod_stage_duration_seconds_bucket{stage="commit"}[5m]))
          ) > 0.05
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Commits are slow.
          description: "The 99th percentile of commit latency is {{ $value | humanizeDuration }}."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodcommitlatencyhigh

      - alert: SynodDutyCycleStalls
        expr: |
          increase(synod_duty_cycle_stalls_total[10m]) > 3.5
        labels:
          severity: warning
        annotations:
          summary: A node pauses.
          description: "{{ $labels.instance }} has paused repeatedly for over a quarter of the election timeout."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synoddutycyclestalls

      - alert: SynodHeapNearlyFull
        expr: |
          synod_heap_retained_bytes / synod_heap_max_bytes >= 0.85
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: A heap is nearly full.
          description: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its heap even after a collection."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodheapnearlyfull

      - alert: SynodCollectorPauses
        expr: |
          increase(synod_long_pauses_total{cause=~"gc|allocation"}[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: The garbage collector pauses a node.
          description: "{{ $labels.instance }} was paused for 50 ms or more (cause: {{ $labels.cause }})."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodcollectorpauses

      - alert: SynodSlowCallbacks
        expr: |
          increase(synod_long_pauses_total{cause="callback"}[10m]) > 3.5
          or (
            increase(synod_long_pauses_total{cause="callback"}[10m]) > 0
            and increase(synod_pause_seconds_total{cause="callback"}[10m]) > 1
          )
        labels:
          severity: warning
        annotations:
          summary: The state machine keeps clients waiting.
          description: "{{ $labels.instance }} has run slow callbacks. Its log names them and their principals."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodslowcallbacks

      # A query may throw to reject its input. A node that restarts or catches up repeats old failures.
      - alert: SynodCallbackFailures
        expr: |
          max by (job, cluster, callback) (
            increase(synod_callback_failures_total{callback!="query"}[10m]) > 0
            unless on (job, instance) (
              min_over_time(synod_is_ready[10m]) == 0
              or resets(synod_duty_cycle_busy_seconds_total[10m]) > 0
            )
          )
        labels:
          severity: warning
        annotations:
          summary: The state machine throws exceptions.
          description: "A callback of the kind {{ $labels.callback }} has thrown, and may have been applied in part."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodcallbackfailures

      - alert: SynodBackPressure
        expr: |
          rate(synod_ingress_back_pressure_total[2m]) > 10
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Clients are back-pressured.
          description: "{{ $labels.instance }} receives commands faster than the cluster commits them."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodbackpressure

      - alert: SynodSessionsNearLimit
        expr: |
          max by (job, cluster) (synod_sessions / synod_session_limit) > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Few sessions are left.
          description: "{{ $value | humanizePercentage }} of session.limit is in use."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodsessionsnearlimit

      - alert: SynodPeerMessagesDropped
        expr: |
          rate(synod_peer_messages_dropped_total[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Messages from peers are invalid.
          description: "{{ $labels.instance }} drops messages for the reason {{ $labels.reason }}."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodpeermessagesdropped

      - alert: SynodAuthenticationFailures
        expr: |
          rate(synod_client_authentication_failures_total[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Clients fail to authenticate.
          description: "{{ $labels.instance }} keeps rejecting the certificates or names of clients."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodauthenticationfailures

      - alert: SynodNodeWarning
        expr: |
          synod_warnings > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A node reports a warning.
          description: "{{ $labels.instance }} needs attention. synod status prints the warning."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#synodnodewarning

  # Only the example exchange has the metric of this group.
  - name: exchange
    rules:
      - alert: ExchangeHistoryFilling
        expr: |
          max by (job, cluster) (exchange_history_used_percent) >= 50
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The exchange has used half of its room for the day's order ids.
          description: "The ids take {{ $value }}% of their room. Busy accounts are refused from 100% on."
          runbook_url: file:///opt/synod/doc/operations/alerts.md#exchangehistoryfilling
