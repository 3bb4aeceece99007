# A three-node cluster on one machine; see docs/operate/containers.md. It has no token, so its ports are
# published on the loopback address only.
name: trifecta

x-node: &node
  image: trifecta
  pull_policy: never
  restart: on-failure
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 15s

x-settings: &settings
  TRIFECTAD_SEEDS: node1:8000,node2:8000,node3:8000

services:
  node1:
    <<: *node
    environment: {<<: *settings, TRIFECTAD_ADVERTISE: "node1:8000"}
    ports: ["127.0.0.1:8001:8000"]
    volumes: ["node1:/var/lib/trifecta"]
  node2:
    <<: *node
    environment: {<<: *settings, TRIFECTAD_ADVERTISE: "node2:8000"}
    ports: ["127.0.0.1:8002:8000"]
    volumes: ["node2:/var/lib/trifecta"]
  node3:
    <<: *node
    environment: {<<: *settings, TRIFECTAD_ADVERTISE: "node3:8000"}
    ports: ["127.0.0.1:8003:8000"]
    volumes: ["node3:/var/lib/trifecta"]

volumes:
  node1:
  node2:
  node3:
