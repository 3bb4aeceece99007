# A three-node cluster on one machine; see docs/operate/containers.md. The first node to start creates the
# secrets, in a volume that all share.
name: trifecta

x-node: &node
  image: trifecta
  pull_policy: never
  command: ["--create-secrets"]
  restart: on-failure
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 15s

x-settings: &settings
  TRIFECTAD_SEEDS: node1:8000,node2:8000,node3:8000
  TRIFECTAD_TOKEN_FILE: /var/lib/trifecta-secrets/token
  TRIFECTAD_SEARCH_KEY_FILE: /var/lib/trifecta-secrets/search-secret
  TRIFECTA_TOKEN_FILE: /var/lib/trifecta-secrets/token

services:
  node1:
    <<: *node
    environment: {<<: *settings, TRIFECTAD_ADVERTISE: "node1:8000"}
    ports: ["127.0.0.1:8001:8000"]
    volumes: ["node1:/var/lib/trifecta", "secrets:/var/lib/trifecta-secrets"]
  node2:
    <<: *node
    environment: {<<: *settings, TRIFECTAD_ADVERTISE: "node2:8000"}
    ports: ["127.0.0.1:8002:8000"]
    volumes: ["node2:/var/lib/trifecta", "secrets:/var/lib/trifecta-secrets"]
  node3:
    <<: *node
    environment: {<<: *settings, TRIFECTAD_ADVERTISE: "node3:8000"}
    ports: ["127.0.0.1:8003:8000"]
    volumes: ["node3:/var/lib/trifecta", "secrets:/var/lib/trifecta-secrets"]

volumes:
  node1:
  node2:
  node3:
  secrets:
