name: "{name}"
data-dir: /data
listen-client-urls: http://0.0.0.0:2379
advertise-client-urls: http://{name:2379}
listen-peer-urls: http://0.0.0.0:2380
initial-advertise-peer-urls: http://{name:2380}
initial-cluster: "{each: {name}=http://{name:2380}}"
heartbeat-interval: 60
election-timeout: 300
