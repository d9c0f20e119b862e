# One node. Clients on this machine connect to localhost:9092, and other containers to fastlog:19092.
# Run `docker compose up --wait` in the folder that tools/package.sh fills.
name: fastlog

services:
  fastlog:
    image: fastlog
    pull_policy: never
    build:
      context: .
      dockerfile: Containerfile
    restart: unless-stopped
    stop_grace_period: 3m
    ports:
      - 127.0.0.1:9092:9092
      - 127.0.0.1:9644:9644
    volumes:
      - data:/var/lib/fastlog
      # For the commit journal: a folder on a second disk that user 9092 owns. Set the variable below too.
      # - /mnt/journal:/var/lib/fastlog-journal
    environment:
      FASTLOG_LISTENERS: HOST://:9092,INTERNAL://:19092
      FASTLOG_ADVERTISED_LISTENERS: HOST://localhost:9092,INTERNAL://fastlog:19092
      FASTLOG_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,INTERNAL:PLAINTEXT
      FASTLOG_INTER_BROKER_LISTENER_NAME: INTERNAL
      # FASTLOG_LOG_FLUSH_JOURNAL_DIR: /var/lib/fastlog-journal
      # The console is at http://localhost:9644. It has no login, like the listeners.
      FASTLOG_HTTP_CONSOLE: "on"

volumes:
  data:
