# A three-member cluster on this machine. Build and start it with: docker compose up --detach --wait
# The client endpoints are 127.0.0.1:2379, 127.0.0.1:22379 and 127.0.0.1:32379.
name: fairlead

x-member: &member
  image: fairlead
  pull_policy: never
  restart: unless-stopped
  read_only: true
  tmpfs: /tmp
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 1g
  healthcheck:
    # A member is ready when it can serve linearizable reads, so the first member waits for the others.
    test: [CMD, /usr/lib/fairlead/java/bin/java, "@/usr/lib/fairlead/lib/health.arguments", "http://127.0.0.1:2381/readyz"]
    interval: 10s
    start_period: 60s

x-cluster: &cluster
  ETCD_INITIAL_CLUSTER: n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380
  ETCD_INITIAL_CLUSTER_TOKEN: compose

services:
  n1:
    <<: *member
    build: . # Only here, because concurrent builds of one image can fail.
    environment: { <<: *cluster, ETCD_NAME: n1, ETCD_ADVERTISE_CLIENT_URLS: "http://127.0.0.1:2379" }
    ports: ["127.0.0.1:2379:2379"]
    volumes: [n1:/var/lib/fairlead]
  n2:
    <<: *member
    environment: { <<: *cluster, ETCD_NAME: n2, ETCD_ADVERTISE_CLIENT_URLS: "http://127.0.0.1:22379" }
    ports: ["127.0.0.1:22379:2379"]
    volumes: [n2:/var/lib/fairlead]
  n3:
    <<: *member
    environment: { <<: *cluster, ETCD_NAME: n3, ETCD_ADVERTISE_CLIENT_URLS: "http://127.0.0.1:32379" }
    ports: ["127.0.0.1:32379:2379"]
    volumes: [n3:/var/lib/fairlead]

volumes: { n1: , n2: , n3: }
