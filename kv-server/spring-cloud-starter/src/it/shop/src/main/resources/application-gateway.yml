spring:
  main.web-application-type: reactive
  cloud.gateway.server.webflux:
    enabled: true
    discovery.locator.enabled: true
