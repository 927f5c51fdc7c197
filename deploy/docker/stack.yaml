# Three nodes on three machines of a Docker Swarm. Push the image to a registry first. Then, on a manager, in the directory of this file:
#
#   docker node update --label-add stanchion=a MACHINE      # and b and c on two other machines
#   echo "secret: \"$(openssl rand -hex 24)\"" | docker secret create stanchion-secret -
#   IMAGE=registry.example.com/stanchion:0.1.0 docker stack deploy -c stack.yaml orders
#
# Clients connect to port 4222 of these machines, with the cluster ID test-cluster. docs/reference/swarm.md has more.

version: "3.8"

x-node: &node
  image: ${IMAGE:-stanchion:0.1.0}
  environment:
    CLIENT_ADVERTISE: "{{.Node.Hostname}}:4222" # Swarm fills in the name of the machine, which clients must be able to resolve
  configs:
    - { source: stanchion, target: /etc/stanchion/stanchion.conf }
  secrets:
    - { source: stanchion-secret, target: /etc/stanchion/secret.conf, uid: "1000", mode: 0400 }
  networks: [nodes]
  ports:
    # Not through the routing mesh: a client must reach the node whose address it was told.
    - { target: 4222, published: 4222, mode: host }
  stop_grace_period: 70s # a node that stops hands over its clients first
  # The health check of the image asks /livez. Do not use /healthz here: Swarm's DNS names only healthy tasks, so the nodes would wait for
  # each other.

x-deploy: &deploy
  endpoint_mode: dnsrr # a virtual IP would drop connections that are idle for 15 minutes
  update_config: { order: stop-first } # the data directory is for one process
  restart_policy: { delay: 2s }
  resources:
    limits: { memory: 4G } # the heap follows it; 1G is enough for a small cluster

# A volume is local to its machine, so each node is pinned to one.
services:
  a:
    <<: *node
    command: -c /etc/stanchion/stanchion.conf -cluster_node_id a
    volumes: ["data-a:/data"]
    deploy:
      <<: *deploy
      placement: { constraints: [node.labels.stanchion == a] }
  b:
    <<: *node
    command: -c /etc/stanchion/stanchion.conf -cluster_node_id b
    volumes: ["data-b:/data"]
    deploy:
      <<: *deploy
      placement: { constraints: [node.labels.stanchion == b] }
  c:
    <<: *node
    command: -c /etc/stanchion/stanchion.conf -cluster_node_id c
    volumes: ["data-c:/data"]
    deploy:
      <<: *deploy
      placement: { constraints: [node.labels.stanchion == c] }

networks:
  nodes:
    driver: overlay
    attachable: true # for Prometheus, backups and clients in containers

configs:
  stanchion:
    file: ./stack.conf

secrets:
  stanchion-secret:
    external: true

# Docker would take a name of one letter for a drive.
volumes:
  data-a:
  data-b:
  data-c:
