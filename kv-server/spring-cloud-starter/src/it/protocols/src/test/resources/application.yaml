# One profile for each client. The test sets member.*, own.* and the key store.
server:
  address: 127.0.0.1
  port: ${own.port}
  shutdown: immediate
  ssl.bundle: provider
logging.level.root: warn
management.endpoint.health.show-details: always
eureka.client.enabled: false
spring:
  main.banner-mode: "off"
  ssl.bundle.jks:
    provider.keystore: {location: "${own.keys}", password: password}
    caller.truststore: {location: "${own.keys}", password: password}
  cloud:
    loadbalancer:
      zone: ${own.zone}
      cache.enabled: false
      retry.enabled: false
    consul.enabled: false
    nacos.discovery.enabled: false
    zookeeper.enabled: false
    fairlead.enabled: false

---
spring.config.activate.on-profile: eureka
eureka:
  client:
    enabled: true
    service-url.defaultZone: http://any:${own.token}@127.0.0.1:${member.port}/ns/prod/eureka/
    healthcheck.enabled: true
    registry-fetch-interval-seconds: 1
  instance:
    # The certificate is valid only for the name.
    hostname: localhost
    ip-address: 127.0.0.1
    secure-port-enabled: true
    non-secure-port-enabled: false
    metadata-map: {zone: "${own.zone}", weight: "${own.weight}"}

---
spring.config.activate.on-profile: consul
spring.cloud.consul:
  enabled: true
  host: 127.0.0.1
  port: ${member.port}
  path: /ns/prod
  discovery:
    acl-token: ${own.token}
    hostname: localhost
    scheme: https
    instance-zone: ${own.zone}
    metadata.weight: ${own.weight}
    heartbeat.enabled: true
    query-passing: true
    catalog-services-watch.enabled: false

---
spring.config.activate.on-profile: nacos
spring.cloud.nacos.discovery:
  enabled: true
  server-addr: 127.0.0.1:${member.port}
  username: any
  password: ${own.token}
  health-indicator.enabled: true
  namespace: prod
  ip: localhost
  secure: true
  weight: 0.${own.weight}
  metadata.zone: ${own.zone}
  graceful-shutdown-wait-time: 0

---
spring.config.activate.on-profile: zookeeper
spring.cloud.zookeeper:
  enabled: true
  connect-string: ${member.zookeeper}/fairlead/ns/prod
  # Otherwise the client ignores spring.cloud.loadbalancer.configurations.
  loadbalancer.enabled: false
  discovery:
    instance-host: localhost
    instance-ssl-port: ${own.port}
    metadata: {zone: "${own.zone}", weight: "${own.weight}"}

---
spring.config.activate.on-profile: fairlead
spring.cloud.fairlead:
  enabled: true
  endpoints: 127.0.0.1:${member.port}
  token: ${own.token}
  namespace: prod
  cache.enabled: false
  discovery:
    host: localhost
    weight: ${own.weight}
    drain-time: 0
