# Prometheus alerting rules. List this file under rule_files. The scrape job of the members must be named fairlead.
# For remedies, see Troubleshooting in the Fairlead manual (docs/operations/troubleshooting.md in the source repository).
groups:
  - name: fairlead
    rules:
      - alert: FairleadMemberDown
        expr: up{job="fairlead"} == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is down"
          description: Prometheus cannot scrape this member. The cluster stays available while a majority of the members is up.
      - alert: FairleadMajorityAtRisk
        expr: count by (job) (up{job="fairlead"} == 0) >= (count by (job) (up{job="fairlead"}) - 1) / 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Quorum is at risk or already lost
          description: So many members are down that the cluster cannot tolerate another failure. Without a quorum, all writes fail. Restart or replace the members that are down.
      - alert: FairleadNoLeader
        expr: etcd_server_has_leader{job="fairlead"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no leader"
          description: Writes and linearizable reads fail on this member. Its log names the members that do not respond.
      - alert: FairleadLeaderChanges
        expr: increase(etcd_server_leader_changes_seen_total{job="fairlead"}[15m]) >= 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has seen {{ $value | humanize }} leader changes in 15 minutes"
          description: Heartbeats from the leader arrive too late. Check disk latency, network latency and CPU load.
      - alert: FairleadSlowDisk
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job="fairlead"}[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes {{ $value | humanizeDuration }} to fsync its Raft log (99th percentile)"
          description: Each write waits for an fsync on a majority of the members, so slow disks increase write latency.
      - alert: FairleadStuckDisk
        expr: fairlead_raft_disk_delay_seconds{job="fairlead"} > 5
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} has been stalled for {{ $value | humanizeDuration }}"
          description: A member with a stalled disk cannot be the leader and does not count toward the quorum of a write. Check or replace the disk.
      - alert: FairleadStoreNearlyFull
        expr: etcd_mvcc_db_total_size_in_use_in_bytes{job="fairlead"} / etcd_server_quota_backend_bytes{job="fairlead"} >= 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The store of {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota"
          description: A full store rejects writes (NOSPACE). Delete keys and compact the history, or increase --quota-backend-bytes and the free disk space.
      - alert: FairleadQuotaNearlyFull
        # The part after "or" is for a port that hides the names of namespaces.
        expr: >-
          max by (job, service_namespace, resource) (fairlead_namespace_usage{job="fairlead"} / fairlead_namespace_quota) >= 0.9
          or (max by (job) (fairlead_quotas_nearly_full{job="fairlead"}) > 0 unless on (job) fairlead_namespace_quota)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.service_namespace }}The namespace {{ . }}{{ else }}A namespace{{ end }} uses 90% or more of its quota"
          description: Writes that exceed a quota are rejected. See 'kvctl quota list'. Delete data, or raise the quota with 'kvctl quota set'.
      - alert: FairleadDefaultShareExceeded
        expr: sum by (job, limit) (increase(fairlead_limit_exceeded_total{job="fairlead",limit=~"namespace_store_share|store_bytes_for_documents|user_lease_share"}[10m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Writes are rejected at the limit {{ $labels.limit }}"
          description: Documents have used up their share of the store, or a user has used up its share of the leases. See 'kvctl quota list' and the log.
      - alert: FairleadFallsBehind
        expr: max by (job) (fairlead_raft_commit_index{job="fairlead"}) - on (job) group_right () fairlead_raft_applied_index{job="fairlead"} > 100000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value | humanize }} entries behind"
          description: This member lags behind the committed Raft log. Serializable (local) reads on it return stale data.
      - alert: FairleadInRepair
        expr: fairlead_raft_in_repair{job="fairlead"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is in repair mode after losing data on disk"
          description: The member is resynchronizing from its peers, and does not vote until it has recovered.
      - alert: FairleadInstancesHeld
        expr: fairlead_registry_held_instances{job="fairlead"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Self-preservation keeps {{ $value | humanize }} instances registered that missed their heartbeats"
          description: Many service instances missed their heartbeats at the same time, so their expiry is suspended. Check the network between the instances and the cluster.
      - alert: FairleadSilentInstancesOffered
        expr: >-
          max by (job, service_namespace, service_group, service_name) (fairlead_registry_service_offered_silent_instances{job="fairlead"} and on (job, instance) etcd_server_has_leader == 1) > 0
          or (min by (job) (fairlead_registry_silent_instances{job="fairlead",state="offered"}) > 0
          unless on (job) fairlead_registry_service_offered_silent_instances)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ if $labels.service_name }}The service {{ $labels.service_name }} in {{ $labels.service_namespace }}{{ else }}A service{{ end }} has too few live instances"
          description: Its callers also get instances whose heartbeats have stopped. If those are dead, deregister them or end self-preservation.
      - alert: FairleadServiceUnavailable
        # A member without a leader has outdated figures. The part after "or" is for a port that hides the names of services.
        expr: >-
          max by (job, service_namespace, service_group, service_name) (fairlead_registry_service_available_instances{job="fairlead"} and on (job, instance) etcd_server_has_leader == 1) == 0
          or (min by (job) (sum by (job, instance) (fairlead_registry_services{job="fairlead",state!="available"})) > 0
          unless on (job) fairlead_registry_service_available_instances)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ if $labels.service_name }}The service {{ $labels.service_name }} in {{ $labels.service_namespace }}{{ else }}A service{{ end }} has no available instance"
          description: Its callers find no instance, or only instances whose heartbeats have stopped. Run 'kvctl service list --all-namespaces --unhealthy', or open the console.
      - alert: FairleadWebhookFailing
        expr: max by (job) (fairlead_webhook_failing_receivers{job="fairlead"}) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Webhook deliveries have been failing for 30 minutes
          description: Events are dropped after 24 hours. Run 'kvctl webhook list' for the receiver and the cause.
      - alert: FairleadLeaderJobFailing
        # The last success alone proves nothing: it is old on followers, after an election, and for a long interval.
        expr: fairlead_leader_job_stalled_seconds{job="fairlead"} > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The job {{ $labels.name }} on {{ $labels.instance }} has not succeeded for {{ $value | humanizeDuration }}"
          description: Its work is not being done. Run 'kvctl explain' for the cause, or search the member's log for 'leader job keeps failing'.
      - alert: FairleadRefusesClients
        expr: sum by (job, instance, reason) (rate(fairlead_refused_requests_total{job="fairlead",reason=~"no_room|overloaded|no_leader"}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} rejects {{ $value | humanize }} requests per second: {{ $labels.reason }}"
          description: The member is overloaded (overloaded, no_room) or has no leader (no_leader). Client retries add more load.
      - alert: FairleadFewFileDescriptors
        expr: process_open_fds{job="fairlead"} / process_max_fds{job="fairlead"} > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptor limit"
          description: Each connection uses one file descriptor. Raise the limit (LimitNOFILE, ulimit -n) before the member fails to open its log files.
      - alert: FairleadNoBackup
        expr: min by (job) (fairlead_backup_age_seconds{job="fairlead"}) > 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The newest backup is {{ $value | humanizeDuration }} old"
          description: No member has saved a backup in the last 24 hours. Check the logs of the members that have --backup-dir set.
      - alert: FairleadBackupsOfAnotherCluster
        expr: max by (job) (fairlead_backup_other_history_files{job="fairlead"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The cluster was created empty, but there are backups of another cluster"
          description: If that cluster lost its data, restore its newest backup with --initial-backup-file. Otherwise move its backups out of --backup-dir.
      - alert: FairleadNoSpaceAlarm
        expr: max by (job) (fairlead_alarm_active{job="fairlead",alarm="NOSPACE"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The NOSPACE alarm is active"
          description: The cluster rejects writes that add data. Delete keys and compact the history, or increase --quota-backend-bytes.
      - alert: FairleadCorruptAlarm
        expr: max by (job) (fairlead_alarm_active{job="fairlead",alarm="CORRUPT"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The CORRUPT alarm is active"
          description: The cluster rejects all writes, because the data of its members differs. Run kvctl explain for the remedy.
      - alert: FairleadCertificateExpiresSoon
        expr: fairlead_certificate_expiry_timestamp_seconds{job="fairlead"} - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.usage }} certificate {{ $labels.subject }} on the {{ $labels.port }} port of {{ $labels.instance }} has less than 14 days left"
          description: Replace the file. No restart is needed. Remove a CA that is no longer used from the CA file.
      - alert: FairleadCertificateExpiring
        expr: fairlead_certificate_expiry_timestamp_seconds{job="fairlead"} - time() < 86400
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.usage }} certificate {{ $labels.subject }} on the {{ $labels.port }} port of {{ $labels.instance }} has expired or has less than a day left"
          description: New TLS connections fail after the expiry. Replace the file. No restart is needed.
      - alert: FairleadSsoChecksFailing
        expr: max by (job) (fairlead_sso_unconfirmed_users{job="fairlead"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Single sign-on users cannot be confirmed at the identity provider"
          description: People who have left may keep access, and others may lose it. Run 'kvctl explain' for the cause.
      - alert: FairleadApiTokenExpiresSoon
        expr: min by (job) (fairlead_api_token_next_expiry_timestamp_seconds{job="fairlead"}) - time() < 7 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An API token expires within 7 days"
          description: Find it with 'kvctl token list'. Deploy a new token, then revoke the old one.
      - alert: FairleadApiTokenExpired
        expr: max by (job) (fairlead_api_tokens_expired{job="fairlead"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "An API token has expired"
          description: Programs that use it are rejected. Find it with 'kvctl token list'. Deploy a new token, then revoke the old one.
