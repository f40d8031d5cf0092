# The topology `deploy` in containers, with real-world latencies between its regions. Printed by `kvorum compose`.
# Needs Docker Compose 2.20 or newer. See docs/guides/containers.md.
#
#   docker compose up                                  builds, starts, and prints the addresses and the console's URL
#   docker compose run --rm scenario replication-lag   measures from inside, report in ./reports
#   docker compose logs us-east4-a                     shows the log of a datacenter
#   docker compose down -v                             stops, and removes the data
#   docker compose up -d --wait single                 one region, one datacenter, no WAN
#
# Each datacenter's name is its hostname, with ports 7400 (gRPC) and 8400 (HTTP). On this machine's loopback they count up
# from 7410 and 8410 in the first region, from 7420 and 8420 in the second, and so on.
name: kvorum

x-container: &container
  image: kvorum:${KVORUM_VERSION:-dev}
  init: true
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # The node's own shutdown timeout is nine seconds.
  stop_grace_period: 12s

# The first datacenter builds the image that all run.
x-datacenter: &datacenter
  <<: *container
  pull_policy: never
x-build: &build
  context: .
  dockerfile: deploy/docker/Dockerfile
  args:
    BASE_IMAGE: ${BASE_IMAGE:-node:26-bookworm-slim}

# As in the image. Podman 5.8 refuses a health check that has an interval and no command.
x-healthcheck: &healthcheck
  test: [CMD, bash, /app/deploy/docker/healthcheck.sh]
  timeout: 5s
  start_period: 60s
  retries: 3

x-environment: &environment
  KVORUM_CLUSTER: compose
  KVORUM_TOPOLOGY: &topology deploy
  KVORUM_ACCESS_TOKEN: ${KVORUM_ACCESS_TOKEN:-development-only}
  # The ports are published on this machine's loopback only.
  KVORUM_UNPROTECTED: anybody-may-read-and-write
  KVORUM_LOG_LEVEL: ${KVORUM_LOG_LEVEL:-info}
  # Set on each datacenter, so that the emulated latencies survive a restart.
  KVORUM_WAN: ${KVORUM_WAN:-true}
  KVORUM_SEED: ${KVORUM_SEED:-1}
  # Advertised to clients on this machine. They must match the `ports` below; --port-offset moves both.
  KVORUM_PUBLISHED_PORTS: &published >-
    us-east4-a=7410/8410,
    us-east4-b=7411/8411,
    us-east4-c=7412/8412,
    europe-west3-a=7420/8420,
    europe-west3-b=7421/8421,
    asia-southeast1-a=7430/8430,
    asia-southeast1-b=7431/8431

services:
  us-east4-a:
    <<: *container
    build: *build
    pull_policy: build
    profiles: [deploy]
    attach: false
    environment: { <<: *environment, KVORUM_DATACENTER: us-east4-a }
    networks: [us-east4, wan]
    volumes: [{ type: volume, source: us-east4-a, target: /data }]
    ports: ["127.0.0.1:7410:7400", "127.0.0.1:8410:8400"]
    healthcheck: { <<: *healthcheck, interval: 5000ms }
  us-east4-b:
    <<: *datacenter
    profiles: [deploy]
    attach: false
    environment: { <<: *environment, KVORUM_DATACENTER: us-east4-b }
    networks: [us-east4, wan]
    volumes: [{ type: volume, source: us-east4-b, target: /data }]
    ports: ["127.0.0.1:7411:7400", "127.0.0.1:8411:8400"]
    healthcheck: { <<: *healthcheck, interval: 5714ms }
  us-east4-c:
    <<: *datacenter
    profiles: [deploy]
    attach: false
    environment: { <<: *environment, KVORUM_DATACENTER: us-east4-c }
    networks: [us-east4, wan]
    volumes: [{ type: volume, source: us-east4-c, target: /data }]
    ports: ["127.0.0.1:7412:7400", "127.0.0.1:8412:8400"]
    healthcheck: { <<: *healthcheck, interval: 6429ms }
  europe-west3-a:
    <<: *datacenter
    profiles: [deploy]
    attach: false
    environment: { <<: *environment, KVORUM_DATACENTER: europe-west3-a }
    networks: [europe-west3, wan]
    volumes: [{ type: volume, source: europe-west3-a, target: /data }]
    ports: ["127.0.0.1:7420:7400", "127.0.0.1:8420:8400"]
    healthcheck: { <<: *healthcheck, interval: 7143ms }
  europe-west3-b:
    <<: *datacenter
    profiles: [deploy]
    attach: false
    environment: { <<: *environment, KVORUM_DATACENTER: europe-west3-b }
    networks: [europe-west3, wan]
    volumes: [{ type: volume, source: europe-west3-b, target: /data }]
    ports: ["127.0.0.1:7421:7400", "127.0.0.1:8421:8400"]
    healthcheck: { <<: *healthcheck, interval: 7857ms }
  asia-southeast1-a:
    <<: *datacenter
    profiles: [deploy]
    attach: false
    environment: { <<: *environment, KVORUM_DATACENTER: asia-southeast1-a }
    networks: [asia-southeast1, wan]
    volumes: [{ type: volume, source: asia-southeast1-a, target: /data }]
    ports: ["127.0.0.1:7430:7400", "127.0.0.1:8430:8400"]
    healthcheck: { <<: *healthcheck, interval: 8571ms }
  asia-southeast1-b:
    <<: *datacenter
    profiles: [deploy]
    attach: false
    environment: { <<: *environment, KVORUM_DATACENTER: asia-southeast1-b }
    networks: [asia-southeast1, wan]
    volumes: [{ type: volume, source: asia-southeast1-b, target: /data }]
    ports: ["127.0.0.1:7431:7400", "127.0.0.1:8431:8400"]
    healthcheck: { <<: *healthcheck, interval: 9286ms }

  # Prints the addresses once every region serves, and serves the console. It has no access to the Docker engine.
  # The datacenters are not attached, so Compose shows their logs only if they are named.
  kvorum-console:
    <<: *datacenter
    profiles: [deploy]
    command: [console, --cluster, compose, --port, "7409"]
    # So that it stops first, and can still drop its temporary database.
    depends_on:
      - us-east4-a
      - us-east4-b
      - us-east4-c
      - europe-west3-a
      - europe-west3-b
      - asia-southeast1-a
      - asia-southeast1-b
    healthcheck: { test: [CMD, test, -s, /tmp/console-url], retries: 24 }
    environment:
      KVORUM_CLUSTER_SIDE: inside
      KVORUM_COMPOSE_TOPOLOGY: *topology
      KVORUM_ACCESS_TOKEN: ${KVORUM_ACCESS_TOKEN:-development-only}
      KVORUM_PUBLISHED_PORTS: *published
      KVORUM_LAG_COMMAND: docker compose run --rm scenario replication-lag
      KVORUM_LOGS_COMMAND: docker compose logs
    tmpfs: [/tmp, /data]
    networks: [wan]
    ports: ["127.0.0.1:7409:7409"]

  # One region with one datacenter, for development.
  single:
    <<: *container
    build: *build
    pull_policy: build
    profiles: [single]
    environment:
      KVORUM_CLUSTER: single
      KVORUM_UNPROTECTED: anybody-may-read-and-write
      KVORUM_ACCESS_TOKEN: ${KVORUM_ACCESS_TOKEN:-development-only}
      KVORUM_LOG_LEVEL: ${KVORUM_LOG_LEVEL:-info}
    networks: [single]
    volumes: ["single:/data"]
    ports: ["127.0.0.1:7400:7400", "127.0.0.1:8400:8400"]

  # `docker compose run --rm scenario NAME`: a scenario on the cluster above, from within its networks.
  scenario:
    <<: *datacenter
    profiles: [scenario]
    entrypoint: [node, /app/deploy/compose/scenario.mjs]
    # Starts as root only to give a new ./reports to the owner of this directory, and to switch to that user.
    user: root
    cap_add: [CHOWN, SETUID, SETGID]
    healthcheck: { disable: true }
    environment:
      KVORUM_CLUSTER_SIDE: inside
      KVORUM_COMPOSE_TOPOLOGY: *topology
      KVORUM_ACCESS_TOKEN: ${KVORUM_ACCESS_TOKEN:-development-only}
    working_dir: /work
    networks: [wan]
    volumes: ["./reports:/work/reports", ".:/project:ro"]

  # `docker compose up -d archive`: continuous backup, to its volume or to KVORUM_ARCHIVE (docs/operations/backup.md).
  archive:
    <<: *datacenter
    profiles: [archive]
    # The nodes identify a directory by its path and host, which must outlast the container.
    hostname: archive
    command: [archive, run, "${KVORUM_ARCHIVE:-/data/archive}", --cluster, compose]
    restart: on-failure
    healthcheck: { disable: true }
    environment:
      KVORUM_CLUSTER_SIDE: inside
      KVORUM_COMPOSE_TOPOLOGY: *topology
      # A base passes through a temporary file, and /tmp is in memory.
      TMPDIR: /data
      AWS_ACCESS_KEY_ID:
      AWS_SECRET_ACCESS_KEY:
      AWS_SESSION_TOKEN:
      AWS_REGION:
      AWS_ENDPOINT_URL:
    networks: [wan]
    volumes: ["archive:/data"]

# A region's datacenters share a network, and all datacenters share `wan`. Docker resolves names in the order of the
# network names: as long as `wan` sorts last, siblings communicate inside their region, and keep doing so when `kvorum
# fault disconnect` partitions it. A service of yours is in a region if it joins that region's network, and not `wan`.
networks:
  us-east4:
  europe-west3:
  asia-southeast1:
  wan:
  single:

volumes:
  archive:
  us-east4-a:
  us-east4-b:
  us-east4-c:
  europe-west3-a:
  europe-west3-b:
  asia-southeast1-a:
  asia-southeast1-b:
  single:
# Checksum, by which `kvorum compose up` knows that it may replace this file: 2f77d990
