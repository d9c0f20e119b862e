# Three nodes, each broker and controller. Clients on this machine connect to localhost:9092, 9093 or 9094, and other
# containers to fastlog-1:19092, fastlog-2:19092 or fastlog-3:19092.
# Run `docker compose -f compose.cluster.yaml up --wait` in the folder that tools/package.sh fills.
name: fastlog-cluster

x-node: &node
  image: fastlog
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 3m

x-environment: &environment
  FASTLOG_CLUSTER_ID: fastlog-compose-cluster
  FASTLOG_PROCESS_ROLES: broker,controller
  FASTLOG_CONTROLLER_QUORUM_VOTERS: 1@fastlog-1:19093,2@fastlog-2:19093,3@fastlog-3:19093
  FASTLOG_CONTROLLER_LISTENER_NAMES: CONTROLLER
  FASTLOG_LISTENERS: HOST://:9092,INTERNAL://:19092,CONTROLLER://:19093
  FASTLOG_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
  FASTLOG_INTER_BROKER_LISTENER_NAME: INTERNAL
  FASTLOG_DEFAULT_REPLICATION_FACTOR: 3
  FASTLOG_MIN_INSYNC_REPLICAS: 2
  # For commit journals on a second disk, also mount a folder that user 9092 owns in each service below.
  # FASTLOG_LOG_FLUSH_JOURNAL_DIR: /var/lib/fastlog-journal
  # For commands in the containers, as in `docker compose exec fastlog-1 fastlog cluster health`.
  FASTLOG_BOOTSTRAP_SERVER: fastlog-1:19092,fastlog-2:19092,fastlog-3:19092

services:
  fastlog-1:
    <<: *node
    build:
      context: .
      dockerfile: Containerfile
    hostname: fastlog-1
    ports:
      - 127.0.0.1:9092:9092
    volumes:
      - data-1:/var/lib/fastlog
      # - /mnt/journal/1:/var/lib/fastlog-journal
    environment:
      <<: *environment
      FASTLOG_NODE_ID: 1
      FASTLOG_ADVERTISED_LISTENERS: HOST://localhost:9092,INTERNAL://fastlog-1:19092

  fastlog-2:
    <<: *node
    hostname: fastlog-2
    ports:
      - 127.0.0.1:9093:9092
    volumes:
      - data-2:/var/lib/fastlog
      # - /mnt/journal/2:/var/lib/fastlog-journal
    environment:
      <<: *environment
      FASTLOG_NODE_ID: 2
      FASTLOG_ADVERTISED_LISTENERS: HOST://localhost:9093,INTERNAL://fastlog-2:19092

  fastlog-3:
    <<: *node
    hostname: fastlog-3
    ports:
      - 127.0.0.1:9094:9092
    volumes:
      - data-3:/var/lib/fastlog
      # - /mnt/journal/3:/var/lib/fastlog-journal
    environment:
      <<: *environment
      FASTLOG_NODE_ID: 3
      FASTLOG_ADVERTISED_LISTENERS: HOST://localhost:9094,INTERNAL://fastlog-3:19092

volumes:
  data-1:
  data-2:
  data-3:
