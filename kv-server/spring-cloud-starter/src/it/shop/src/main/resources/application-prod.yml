spring.cloud.fairlead:
  endpoints: ${site.url}
  namespace: prod
  group: shop
  token-file: ${site.directory}/token
  tls.trusted-ca: ${site.directory}/proxy.crt
  cache.directory: ${site.directory}/cache
  discovery.drain-time: 0
