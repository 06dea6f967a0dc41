# Forwards HTTP requests on port 10000 to the service "orders". See docs/discovery/xds.md.
node: {id: gateway-1, cluster: gateway}
dynamic_resources:
  ads_config:
    api_type: GRPC
    transport_api_version: V3
    grpc_services: [{envoy_grpc: {cluster_name: fairlead}}]
  cds_config: {ads: {}, resource_api_version: V3}
static_resources:
  clusters:
    - name: fairlead
      typed_extension_protocol_options:
        envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
          "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
          explicit_http_config: {http2_protocol_options: {}}
      load_assignment:
        cluster_name: fairlead
        endpoints:
          - lb_endpoints: # One entry for each member
              - endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 2379}}}
  listeners:
    - address: {socket_address: {address: 127.0.0.1, port_value: 10000}}
      filter_chains:
        - filters:
            - name: envoy.filters.network.http_connection_manager
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
                stat_prefix: gateway
                route_config:
                  validate_clusters: false # The cluster "orders" arrives later, through CDS.
                  virtual_hosts:
                    - name: all
                      domains: ["*"]
                      routes: [{match: {prefix: /}, route: {cluster: orders}}]
                http_filters:
                  - name: envoy.filters.http.router
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
