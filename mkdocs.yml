# The manual as an HTML site. Build it with .ci/manual. Add a new page to "nav" below and to docs/README.md.
site_name: Fairlead
site_description: A service registry, config center and key-value store, and a Raft library for Java
site_dir: target/manual
use_directory_urls: false # Links then also work when the files are opened without a web server.

hooks:
  - docs/mkdocs_hooks.py

exclude_docs: |
  /api-check/
  /examples/**
  !/examples/graceful-upgrade/README.md
  !/examples/resilience/README.md
  /mkdocs_hooks.py
  /requirements.txt
  __pycache__/

# decisions/README.md lists the decision records.
not_in_nav: |
  /decisions/0*.md

# With --strict, each warning fails the build.
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  font: false # The site loads no fonts from other hosts.
  features:
    - content.code.copy
    - navigation.footer
    - search.highlight
    - search.suggest
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
    - media: "(prefers-color-scheme: dark)"
      scheme: slate

plugins:
  - search:
      # Also splits at punctuation, so that a part of a flag, route or metric name finds it.
      separator: '[\s\-_,:=/.()\[\]"`]+'

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      toc_depth: 3

nav:
  - Home: README.md
  - Start:
      - Overview, comparison and limitations: start/overview.md
      - Quick start: start/quick-start.md
      - Your first service: start/first-service.md
      - Installation: start/installation.md
      - Concepts and glossary: start/concepts.md
      - FAQ: start/faq.md
  - Java clients:
      - Spring Cloud starter: clients/spring-cloud.md
      - Java client: clients/java.md
  - Service discovery:
      - Registration and self-preservation: discovery/registration.md
      - Lookup, load balancing and Prometheus: discovery/lookup.md
      - Calls across protocols: discovery/protocols.md
      - Health checks: discovery/health-checks.md
      - Draining, weights and graceful shutdown: discovery/overrides.md
      - Events and history: discovery/events.md
      - Namespaces and groups: discovery/namespaces.md
      - DNS: discovery/dns.md
      - xDS: discovery/xds.md
      - Graceful shutdown example: examples/graceful-upgrade/README.md
  - Config center:
      - Publishing, rollback and canary releases: config/publishing.md
      - Environments: config/environments.md
      - Apply a Git directory: config/git.md
      - Spring Cloud Config: config/spring-boot.md
      - Secrets: config/secrets.md
      - Reads without a quorum: config/without-a-quorum.md
      - Change requests: config/change-requests.md
      - Circuit breaker example: examples/resilience/README.md
  - Compatibility and migration:
      - Migrate a running fleet: compatibility/migration.md
      - etcd: compatibility/etcd.md
      - Kubernetes: compatibility/kubernetes.md
      - Eureka: compatibility/eureka.md
      - Consul: compatibility/consul.md
      - Nacos: compatibility/nacos.md
      - ZooKeeper: compatibility/zookeeper.md
      - Integrations: compatibility/integrations.md
  - Deployment:
      - Secure cluster on hosts: deployment/hosts.md
      - Production checklist: deployment/checklist.md
      - Hardware and sizing: deployment/sizing.md
      - Ports, proxies and load balancers: deployment/ports.md
      - Supported platforms: deployment/platforms.md
      - Bootstrap a cluster: deployment/bootstrapping.md
      - Docker: deployment/docker.md
      - Kubernetes: deployment/kubernetes.md
  - Security:
      - Security model: security/model.md
      - TLS and mTLS: security/tls.md
      - Authentication and authorization (RBAC): security/authentication.md
      - Teams, grants and API tokens: security/teams.md
      - Sign-in sessions: security/sessions.md
      - Single sign-on (OpenID Connect): security/sso.md
      - Rate limits and quotas: security/rate-limits.md
      - Audit log: security/audit-log.md
      - Browsers, CORS and DNS rebinding: security/browsers.md
  - Operations:
      - Membership and learners: operations/membership.md
      - Rolling upgrade and rollback: operations/upgrade.md
      - Backups: operations/backup.md
      - Recovery: operations/recovery.md
      - Monitoring and alerts: operations/monitoring.md
      - Webhooks: operations/webhooks.md
      - Tuning and compaction: operations/tuning.md
      - Failure modes: operations/failure-modes.md
      - Troubleshooting: operations/troubleshooting.md
      - Key history and rollback: operations/history.md
      - Bridge and two sites: operations/bridge.md
      - Import from ZooKeeper: operations/zookeeper-import.md
      - Web console: operations/console.md
  - Raft library:
      - In-process store: library/store.md
      - Store with Spring Boot: library/store-spring.md
      - Tutorial: library/tutorial.md
      - State machine contract: library/state-machine.md
      - Writes, retries and exactly-once: library/writes.md
      - Linearizable and stale reads: library/reads.md
      - Exceptions and timeouts: library/failures.md
      - Membership changes: library/membership.md
      - Settings: library/settings.md
      - Many groups on one node: library/many-groups.md
      - TLS, custom transports and storage: library/transport-and-storage.md
      - Metrics and events: library/metrics.md
      - Simulation test kit: library/test-kit.md
      - Embedded server: library/embedded-server.md
  - Reference:
      - kvctl and the offline tools: reference/kvctl.md
      - Errors and retries: reference/errors.md
      - Guarantees: reference/guarantees.md
      - Versioning policy: reference/versioning.md
      - Benchmarks: reference/benchmarks.md
      - Changelog: CHANGELOG.md
  - Appendix:
      - Server flags: reference/flags.md
      - HTTP API: reference/http-api.md
      - Metrics: reference/metrics.md
      - Limits: reference/limits.md
  - Contributors:
      - Contributing: CONTRIBUTING.md
      - Architecture: architecture.md
      - Internals:
          - Threads: internals/threads.md
          - Log format: internals/log-format.md
          - Snapshots: internals/snapshots.md
          - Wire protocol: internals/wire-protocol.md
          - Store format: internals/store-on-disk.md
      - Testing:
          - How Fairlead is tested: testing/overview.md
          - Simulation: testing/simulation.md
          - Mutation testing: testing/mutants.md
          - Chaos testing: testing/chaos.md
          - History checking: testing/histories.md
      - Decision records: decisions/README.md
