# Three nodes on this machine. Build the image first, as the Dockerfile says. Then, in the directory of this file:
#
#   echo "CLUSTER_SECRET=$(openssl rand -hex 24)" >.env
#   docker compose up -d --wait
#
# Clients connect to nats://127.0.0.1:4222,nats://127.0.0.1:4223,nats://127.0.0.1:4224, with the cluster ID test-cluster.

x-node: &node
  image: stanchion:0.1.0
  environment:
    CLUSTER_SECRET: ${CLUSTER_SECRET:?write it into the file .env, as compose.yaml says}
  restart: unless-stopped
  stop_grace_period: 70s # a node that stops hands over its clients first
  mem_limit: 4g # the heap follows it; 1g is enough for a small cluster
  read_only: true
  tmpfs: /tmp
  healthcheck:
    test: ["CMD", "healthy", "/healthz"]
    interval: 5s
    start_period: 60s

services:
  a:
    <<: *node
    command: -c /etc/stanchion.conf -cluster_node_id a -client_advertise 127.0.0.1:4222
    ports: ["127.0.0.1:4222:4222", "127.0.0.1:8222:8222"]
    volumes: ["./cluster.conf:/etc/stanchion.conf:ro", "data-a:/data"]
  b:
    <<: *node
    command: -c /etc/stanchion.conf -cluster_node_id b -client_advertise 127.0.0.1:4223
    ports: ["127.0.0.1:4223:4222", "127.0.0.1:8223:8222"]
    volumes: ["./cluster.conf:/etc/stanchion.conf:ro", "data-b:/data"]
  c:
    <<: *node
    command: -c /etc/stanchion.conf -cluster_node_id c -client_advertise 127.0.0.1:4224
    ports: ["127.0.0.1:4224:4222", "127.0.0.1:8224:8222"]
    volumes: ["./cluster.conf:/etc/stanchion.conf:ro", "data-c:/data"]

# Docker would take a name of one letter for a drive.
volumes:
  data-a:
  data-b:
  data-c:
