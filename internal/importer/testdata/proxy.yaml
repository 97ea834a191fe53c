# Envoy in front of two versions, with most of what it can limit.
static_resources:
  listeners:
    - name: front
      address: {socket_address: {address: 0.0.0.0, port_value: 8080}}
      filter_chains:
        - filters:
            - name: envoy.filters.network.http_connection_manager
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
                route_config:
                  virtual_hosts:
                    - domains: ["*"]
                      routes:
                        - match: {prefix: /search}
                          route:
                            weighted_clusters: {clusters: [{name: search-v1, weight: 95}, {name: search-v2, weight: 5}]}
                            timeout: 2s
                            retry_policy: {retry_on: 5xx, num_retries: 2}
                        - match: {prefix: /}
                          route: {cluster: search-v1, request_mirror_policies: [{cluster: search-v2}]}
                http_filters:
                  - name: envoy.filters.http.local_ratelimit
                    typed_config:
                      token_bucket: {max_tokens: 100, tokens_per_fill: 50, fill_interval: 1s}
                      filter_enabled: {default_value: {numerator: 100}}
                      filter_enforced: {default_value: {numerator: 100}}
                  - name: envoy.filters.http.fault
                    typed_config:
                      delay: {fixed_delay: 200ms, percentage: {numerator: 5, denominator: HUNDRED}}
                      abort: {http_status: 503, percentage: {numerator: 1000, denominator: MILLION}}
                  - name: envoy.filters.http.lua
                  - name: envoy.filters.http.router
  clusters:
    - name: search-v1
      type: STRICT_DNS
      lb_policy: LEAST_REQUEST
      circuit_breakers: {thresholds: [{max_connections: 50, max_pending_requests: 10}]}
      load_assignment:
        endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: a, port_value: 80}}}}, {endpoint: {address: {socket_address: {address: b, port_value: 80}}}}]}]
    - name: search-v2
      type: STRICT_DNS
      load_assignment:
        endpoints:
          - {lb_endpoints: [{endpoint: {address: {socket_address: {address: c, port_value: 80}}}}]}
          - {priority: 1, lb_endpoints: [{endpoint: {address: {socket_address: {address: far, port_value: 80}}}}]}
