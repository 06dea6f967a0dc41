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
              description: Its callers find no instance. Run 'kvctl service list --all-namespaces --unhealthy', or open the console.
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
              description: Its callers find no instance. Run 'kvctl service list --all-namespaces --unhealthy', or open the console.
