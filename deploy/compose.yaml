# A trial with one seed node and three sites on this machine. docs/reference/deployment.md shows how to build the image and issue the kits.
# The kits are mounted writable, because each process stores its renewals, revocation lists and state there.
x-member: &member
  image: fedactors
  # The image is built locally and is not published.
  pull_policy: never
  # The owner of the kits, because only that user can read their keys: FEDACTORS_USER=$(id -u):$(id -g)
  user: "${FEDACTORS_USER:-1000:1000}"
  # Compose cannot exempt the exit codes 2 and 3, which need a person. Stop a container that keeps restarting.
  restart: on-failure

x-node: &node
  <<: *member
  command: [node, --kit, /kit]
  # A script's data loaders pass their batches through /dev/shm.
  shm_size: 2gb
  depends_on:
    seed-1:
      condition: service_healthy

services:
  seed-1:
    <<: *member
    command: [seed, --kit, /kit]
    volumes: ["./kits/seed-1:/kit"]
    ports: ["7443:7443"]
    healthcheck:
      test: [CMD, bash, -c, "</dev/tcp/localhost/7443"]
      interval: 2s
      retries: 30
  anna:
    <<: *node
    volumes: ["./kits/anna:/kit"]
  ben:
    <<: *node
    volumes: ["./kits/ben:/kit"]
  carla:
    <<: *node
    volumes: ["./kits/carla:/kit"]
