# The application of docs/tutorial.md: a guestbook that keeps its names in Redis.
services:
  web:
    build: .
    image: guestbook:1
    environment:
      DB_HOST: db
    secrets: [db_password]
    ports: ["8000:80"]
    depends_on:
      db: {condition: service_healthy}
    healthcheck:
      test: wget -q -O /dev/null http://127.0.0.1/
      interval: 1s
      retries: 5
    deploy:
      replicas: 2
      update_config: {order: start-first, failure_action: rollback}
      rollback_config: {order: start-first}

  db:
    image: redis:7-alpine
    command: sh -c 'exec redis-server --dir /data --appendonly yes --requirepass "$$(cat /run/secrets/db_password)"'
    secrets: [db_password]
    volumes: ["data:/data"]
    healthcheck:
      test: REDISCLI_AUTH=$$(cat /run/secrets/db_password) redis-cli ping | grep -q PONG
      interval: 1s
      start_period: 1m
      start_interval: 1s

secrets:
  db_password: {external: true}
volumes:
  data:
