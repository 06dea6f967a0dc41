spring:
  config.import: "fairlead:"
  main.banner-mode: "off"
  cloud.gateway.server.webflux.enabled: false
server:
  address: 127.0.0.1
  port: 0
management:
  endpoints.web.base-path: /manage
  endpoint.health.show-details: always
price: packaged
