# One profile for each team. The test sets member.host, member.port and the tokens.
server:
  address: 127.0.0.1
  port: 0
  shutdown: immediate
logging.level.root: warn
spring.main.banner-mode: "off"

---
# The Config and Eureka clients.
spring:
  application.name: orders
  config:
    activate.on-profile: orders
    import: configserver:http://${member.host}:${member.port}/spring
  cloud:
    config.token: ${token.orders-document}
    consul:
      enabled: false
      config.enabled: false
eureka:
  client:
    service-url.defaultZone: http://any:${token.orders-service}@${member.host}:${member.port}/eureka/
    registry-fetch-interval-seconds: 1
    # Otherwise the client reports DOWN in the background when it stops, which races with its deregistration.
    on-demand-update-status-change: false
  instance:
    hostname: 127.0.0.1
    instance-id: orders-1
    lease-renewal-interval-in-seconds: 1

---
# The Consul clients for configuration and discovery.
spring:
  application.name: billing
  config:
    activate.on-profile: billing
    import: "consul:${member.host}:${member.port}"
  cloud:
    config.enabled: false
    consul:
      host: ${member.host}
      port: ${member.port}
      config:
        acl-token: ${token.billing-consul-key}
        # The client waits for each of its four key prefixes in turn.
        watch:
          delay: 100
          wait-time: 1
      discovery:
        acl-token: ${token.billing-service}
        hostname: 127.0.0.1
        instance-id: billing-1
        heartbeat.enabled: true
        query-passing: true
eureka.client.enabled: false
