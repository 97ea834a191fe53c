# Tests replace the words in capitals.
static_resources:
  listeners:
    - name: edge
      filter_chains:
        - filters:
            - name: envoy.filters.network.http_connection_manager
              typed_config:
                http_filters: [FILTERS {name: envoy.filters.http.router}]
                route_config:
                  virtual_hosts:
                    - domains: ["*"]
                      routes: [ROUTES {match: {prefix: /}, route: {cluster: app, ACTION}}]
  clusters:
    - {name: guard, hosts: [{socket_address: {address: 10.0.0.9}}]}
    - name: app
      CLUSTER
      load_assignment:
        endpoints:
          - lb_endpoints:
              - {endpoint: {address: {socket_address: {address: 10.0.0.1}}}, FIRST}
              - {endpoint: {address: {socket_address: {address: 10.0.0.2}}}}
