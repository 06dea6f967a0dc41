spring:
  application.name: orders
  config.import: "fairlead:"
  cloud.fairlead.endpoints: 127.0.0.1:2379, 127.0.0.1:22379, 127.0.0.1:32379
server.port: 0
