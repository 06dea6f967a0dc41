# Input for 'promtool test rules': sample metrics of three members, and the alerts that must fire.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: one of three is down, then two
    interval: 1m
    input_series:
      - {series: 'up{job="fairlead",instance="n1"}', values: '1x30'}
      - {series: 'up{job="fairlead",instance="n2"}', values: '1x10 0x20'}
      - {series: 'up{job="fairlead",instance="n3"}', values: '1x20 0x10'}
    alert_rule_test:
      - {eval_time: 10m, alertname: FairleadMemberDown}
      - eval_time: 16m
        alertname: FairleadMemberDown
        exp_alerts:
          - exp_labels: {severity: warning, job: fairlead, instance: n2}
            exp_annotations:
              summary: n2 is down
              description: Prometheus cannot scrape this member. The cluster stays available while a majority of the members is up.
      - eval_time: 16m
        alertname: FairleadMajorityAtRisk
        exp_alerts:
          - exp_labels: {severity: critical, job: fairlead}
            exp_annotations:
              summary: Quorum is at risk or already lost
              description: So many members are down that the cluster cannot tolerate another failure. Without a quorum, all writes fail. Restart or replace the members that are down.
  - name: a member that is far behind is named, and the others are not
    interval: 1m
    input_series:
      - {series: 'fairlead_raft_commit_index{job="fairlead",instance="n1"}', values: '500000x20'}
      - {series: 'fairlead_raft_commit_index{job="fairlead",instance="n2"}', values: '300000x20'}
      - {series: 'fairlead_raft_applied_index{job="fairlead",instance="n1"}', values: '500000x20'}
      - {series: 'fairlead_raft_applied_index{job="fairlead",instance="n2"}', values: '300000x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FairleadFallsBehind
        exp_alerts:
          - exp_labels: {severity: warning, job: fairlead, instance: n2}
            exp_annotations:
              summary: n2 is 200k entries behind
              description: This member lags behind the committed Raft log. Serializable (local) reads on it return stale data.
  - name: a store that is nearly full
    interval: 1m
    input_series:
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="fairlead",instance="n1"}', values: '90x30'}
      - {series: 'etcd_server_quota_backend_bytes{job="fairlead",instance="n1"}', values: '100x30'}
    alert_rule_test:
      - eval_time: 20m
        alertname: FairleadStoreNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, job: fairlead, instance: n1}
            exp_annotations:
              summary: The store of n1 uses 90% of its quota
              description: A full store rejects writes (NOSPACE). Delete keys and compact the history, or increase --quota-backend-bytes and the free disk space.
  - name: a service without instances is named once, whatever a member without a leader says
    interval: 1m
    input_series:
      - {series: 'fairlead_registry_service_available_instances{job="fairlead",instance="n1",service_namespace="prod",service_group="g",service_name="sms"}', values: '0x10'}
      - {series: 'fairlead_registry_service_available_instances{job="fairlead",instance="n2",service_namespace="prod",service_group="g",service_name="sms"}', values: '8x10'}
      - {series: 'fairlead_registry_service_available_instances{job="fairlead",instance="n1",service_namespace="prod",service_group="g",service_name="cart"}', values: '8x10'}
      - {series: 'fairlead_registry_services{job="fairlead",instance="n1",state="lost"}', values: '1x10'}
      - {series: 'etcd_server_has_leader{job="fairlead",instance="n1"}', values: '1x10'}
      - {series: 'etcd_server_has_leader{job="fairlead",instance="n2"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FairleadServiceUnavailable
        exp_alerts:
          - exp_labels: {severity: critical, job: fairlead, service_namespace: prod, service_group: g, service_name: sms}
            exp_annotations:
              summary: The service sms in prod has no available instance
              description: Its callers find no instance, or only instances whose heartbeats have stopped. Run 'kvctl service list --all-namespaces --unhealthy', or open the console.
  - name: a service whose silent instances are offered is named once
    interval: 1m
    input_series:
      - {series: 'fairlead_registry_service_offered_silent_instances{job="fairlead",instance="n1",service_namespace="prod",service_group="g",service_name="sms"}', values: '_x5 4x10'}
      - {series: 'fairlead_registry_silent_instances{job="fairlead",instance="n1",state="offered"}', values: '0x4 4x10'}
      - {series: 'etcd_server_has_leader{job="fairlead",instance="n1"}', values: '1x15'}
    alert_rule_test:
      - {eval_time: 4m, alertname: FairleadSilentInstancesOffered}
      - eval_time: 10m
        alertname: FairleadSilentInstancesOffered
        exp_alerts:
          - exp_labels: {severity: warning, job: fairlead, service_namespace: prod, service_group: g, service_name: sms}
            exp_annotations:
              summary: The service sms in prod has too few live instances
              description: Its callers also get instances whose heartbeats have stopped. If those are dead, deregister them or end self-preservation.
  - name: a service without instances is reported also if the names are hidden
    interval: 1m
    input_series:
      - {series: 'fairlead_registry_services{job="fairlead",instance="n1",state="lost"}', values: '1x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FairleadServiceUnavailable
        exp_alerts:
          - exp_labels: {severity: critical, job: fairlead}
            exp_annotations:
              summary: A service has no available instance
              description: Its callers find no instance, or only instances whose heartbeats have stopped. Run 'kvctl service list --all-namespaces --unhealthy', or open the console.
  - name: FairleadNoSpaceAlarm fires only after its condition has begun
    interval: 1m
    input_series:
      - {series: 'fairlead_alarm_active{job="fairlead",instance="n1",alarm="NOSPACE"}', values: '0x10 1x20'}
    alert_rule_test:
      - {eval_time: 9m, alertname: FairleadNoSpaceAlarm}
      - eval_time: 20m
        alertname: FairleadNoSpaceAlarm
        exp_alerts:
          - exp_labels: {severity: critical, job: fairlead}
            exp_annotations:
              summary: The NOSPACE alarm is active
              description: The cluster rejects writes that add data. Delete keys and compact the history, or increase --quota-backend-bytes.
  - name: FairleadCorruptAlarm fires only after its condition has begun
    interval: 1m
    input_series:
      - {series: 'fairlead_alarm_active{job="fairlead",instance="n1",alarm="CORRUPT"}', values: '0x10 1x20'}
    alert_rule_test:
      - {eval_time: 9m, alertname: FairleadCorruptAlarm}
      - eval_time: 20m
        alertname: FairleadCorruptAlarm
        exp_alerts:
          - exp_labels: {severity: critical, job: fairlead}
            exp_annotations:
              summary: The CORRUPT alarm is active
              description: The cluster rejects all writes, because the data of its members differs. Run kvctl explain for the remedy.
  - name: FairleadQuotaNearlyFull fires only after its condition has begun
    interval: 1m
    input_series:
      - {series: 'fairlead_namespace_usage{job="fairlead",service_namespace="orders",resource="bytes"}', values: '5x10 9x20'}
      - {series: 'fairlead_namespace_quota{job="fairlead",service_namespace="orders",resource="bytes"}', values: '10x30'}
    alert_rule_test:
      - {eval_time: 9m, alertname: FairleadQuotaNearlyFull}
      - eval_time: 25m
        alertname: FairleadQuotaNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, job: fairlead, service_namespace: orders, resource: bytes}
            exp_annotations:
              summary: The namespace orders uses 90% or more of its quota
              description: Writes that exceed a quota are rejected. See 'kvctl quota list'. Delete data, or raise the quota with 'kvctl quota set'.
  - name: FairleadDefaultShareExceeded fires only after its condition has begun
    interval: 1m
    input_series:
      - {series: 'fairlead_limit_exceeded_total{job="fairlead",limit="user_lease_share"}', values: '0x10 1+1x20'}
    alert_rule_test:
      - {eval_time: 9m, alertname: FairleadDefaultShareExceeded}
      - eval_time: 25m
        alertname: FairleadDefaultShareExceeded
        exp_alerts:
          - exp_labels: {severity: warning, job: fairlead, limit: user_lease_share}
            exp_annotations:
              summary: Writes are rejected at the limit user_lease_share
              description: Documents have used up their share of the store, or a user has used up its share of the leases. See 'kvctl quota list' and the log.
  - name: FairleadCertificateExpiresSoon fires only after its condition has begun
    interval: 1m
    input_series:
      - {series: 'fairlead_certificate_expiry_timestamp_seconds{job="fairlead",instance="n1",port="peer",usage="ca",subject="CN=ca"}', values: '1210200x30'}
    alert_rule_test:
      - {eval_time: 9m, alertname: FairleadCertificateExpiresSoon}
      - eval_time: 20m
        alertname: FairleadCertificateExpiresSoon
        exp_alerts:
          - exp_labels: {severity: warning, job: fairlead, instance: n1, port: peer, usage: ca, subject: CN=ca}
            exp_annotations:
              summary: The ca certificate CN=ca on the peer port of n1 has less than 14 days left
              description: Replace the file. No restart is needed. Remove a CA that is no longer used from the CA file.
  - name: FairleadCertificateExpiring fires only after its condition has begun
    interval: 1m
    input_series:
      - {series: 'fairlead_certificate_expiry_timestamp_seconds{job="fairlead",instance="n1",port="peer",usage="ca",subject="CN=ca"}', values: '87000x30'}
    alert_rule_test:
      - {eval_time: 9m, alertname: FairleadCertificateExpiring}
      - eval_time: 20m
        alertname: FairleadCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: critical, job: fairlead, instance: n1, port: peer, usage: ca, subject: CN=ca}
            exp_annotations:
              summary: The ca certificate CN=ca on the peer port of n1 has expired or has less than a day left
              description: New TLS connections fail after the expiry. Replace the file. No restart is needed.
  - name: FairleadSsoChecksFailing fires only after its condition has begun
    interval: 1m
    input_series:
      - {series: 'fairlead_sso_unconfirmed_users{job="fairlead",instance="n1"}', values: '0x6 1x2 0 1x20'}
      - {series: 'fairlead_sso_unconfirmed_users{job="fairlead",instance="n2"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 9m, alertname: FairleadSsoChecksFailing}
      - eval_time: 20m
        alertname: FairleadSsoChecksFailing
        exp_alerts:
          - exp_labels: {severity: warning, job: fairlead}
            exp_annotations:
              summary: Single sign-on users cannot be confirmed at the identity provider
              description: People who have left may keep access, and others may lose it. Run 'kvctl explain' for the cause.
  - name: FairleadApiTokenExpiresSoon fires only after its condition has begun
    interval: 1m
    input_series:
      - {series: 'fairlead_api_token_next_expiry_timestamp_seconds{job="fairlead",instance="n1"}', values: '605400x30'}
    alert_rule_test:
      - {eval_time: 9m, alertname: FairleadApiTokenExpiresSoon}
      - eval_time: 20m
        alertname: FairleadApiTokenExpiresSoon
        exp_alerts:
          - exp_labels: {severity: warning, job: fairlead}
            exp_annotations:
              summary: An API token expires within 7 days
              description: Find it with 'kvctl token list'. Deploy a new token, then revoke the old one.
  - name: FairleadApiTokenExpired fires only after its condition has begun
    interval: 1m
    input_series:
      - {series: 'fairlead_api_tokens_expired{job="fairlead",instance="n1"}', values: '0x10 1x20'}
    alert_rule_test:
      - {eval_time: 9m, alertname: FairleadApiTokenExpired}
      - eval_time: 20m
        alertname: FairleadApiTokenExpired
        exp_alerts:
          - exp_labels: {severity: warning, job: fairlead}
            exp_annotations:
              summary: An API token has expired
              description: Programs that use it are rejected. Find it with 'kvctl token list'. Deploy a new token, then revoke the old one.
  - name: FairleadBackupsOfAnotherCluster fires only after its condition has begun
    interval: 1m
    input_series:
      - {series: 'fairlead_backup_other_history_files{job="fairlead",instance="n1"}', values: '0x10 24x20'}
      - {series: 'fairlead_backup_other_history_files{job="fairlead",instance="n2"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 9m, alertname: FairleadBackupsOfAnotherCluster}
      - eval_time: 20m
        alertname: FairleadBackupsOfAnotherCluster
        exp_alerts:
          - exp_labels: {severity: critical, job: fairlead}
            exp_annotations:
              summary: The cluster was created empty, but there are backups of another cluster
              description: If that cluster lost its data, restore its newest backup with --initial-backup-file. Otherwise move its backups out of --backup-dir.
  - name: FairleadWebhookFailing fires across a change of leader
    interval: 1m
    input_series:
      - {series: 'fairlead_webhook_failing_receivers{job="fairlead",instance="n1"}', values: '1x20 0x20'}
      - {series: 'fairlead_webhook_failing_receivers{job="fairlead",instance="n2"}', values: '0x20 1x14 0x5'}
    alert_rule_test:
      - {eval_time: 29m, alertname: FairleadWebhookFailing}
      - eval_time: 32m
        alertname: FairleadWebhookFailing
        exp_alerts:
          - exp_labels: {severity: warning, job: fairlead}
            exp_annotations:
              summary: Webhook deliveries have been failing for 30 minutes
              description: Events are dropped after 24 hours. Run 'kvctl webhook list' for the receiver and the cause.
      - {eval_time: 39m, alertname: FairleadWebhookFailing}

  - name: FairleadLeaderJobFailing fires only for a job that stays stalled
    interval: 1m
    input_series:
      - {series: 'fairlead_leader_job_stalled_seconds{job="fairlead",instance="n1",name="api-token-leases"}', values: '0x10 60+60x10 0x10'}
      - {series: 'fairlead_leader_job_stalled_seconds{job="fairlead",instance="n1",name="node-health"}', values: '0x4 10 70 0x25'}
      - {series: 'fairlead_leader_job_stalled_seconds{job="fairlead",instance="n2",name="api-token-leases"}', values: '0x32'}
      - {series: 'fairlead_leader_job_last_success_timestamp_seconds{job="fairlead",instance="n2",name="api-token-leases"}', values: '0x32'}
    alert_rule_test:
      - {eval_time: 6m, alertname: FairleadLeaderJobFailing}
      - {eval_time: 7m, alertname: FairleadLeaderJobFailing}
      - eval_time: 20m
        alertname: FairleadLeaderJobFailing
        exp_alerts:
          - exp_labels: {severity: warning, job: fairlead, instance: n1, name: api-token-leases}
            exp_annotations:
              summary: The job api-token-leases on n1 has not succeeded for 10m 0s
              description: Its work is not being done. Run 'kvctl explain' for the cause, or search the member's log for 'leader job keeps failing'.
      - {eval_time: 23m, alertname: FairleadLeaderJobFailing}
