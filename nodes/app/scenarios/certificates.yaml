scenario: certificates
shows: Services prove who they are with certificates. Nobody renews them for a while, and then every new connection fails.
tags: [mutual tls, mtls, service mesh, zero trust, certificate expiry, istio]
users: {web.page: 50/s, orders.list: 5/s without certificate}
defaults: {replicas: 2, tls: true, lifetime: 10s, tries: 2, timeout: 500ms}
services:
  web: {timeout: 2s, page: [2ms, orders.list]}
  orders: {allow: web, list: [2ms]}
faults:
  - at 25s for 1s: kill web-1              # it comes back with a new certificate
  - at 32s for 20s: crash certificates     # the authority
  - at 46s for 1s: kill orders-1           # its callers need a new handshake, and have an expired certificate
objectives:
  - failed < 1% for web.page during 0s-45s
  - failed < 1% for web.page during 54s-63s # the services need a moment to renew their certificates
run: 55s
settle: 8s
