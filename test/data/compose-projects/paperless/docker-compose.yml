# After docker/compose/docker-compose.postgres.yml in github.com/paperless-ngx/paperless-ngx.
version: "3.4"
services:
  webserver:
    image: paperless:latest
    restart: unless-stopped
    ports: ["8000:8000"]
    depends_on: [broker, db]
    env_file: docker-compose.env
    environment: {PAPERLESS_DBHOST: db, PAPERLESS_REDIS: broker}
    volumes:
      - data:/usr/src/paperless/data
      - media:/usr/src/paperless/media
      - ./consume:/usr/src/paperless/consume
      - ./export:/usr/src/paperless/export
    healthcheck: {test: [CMD, wget, -qO-, "http://localhost:8000"], interval: 5s, timeout: 10s, retries: 5}
  broker:
    image: redis:7
    restart: unless-stopped
    volumes: ["redisdata:/data"]
  db:
    image: postgres:15
    restart: unless-stopped
    environment: {POSTGRES_USER: papers, POSTGRES_PASSWORD: for-a-test}
    volumes: ["pgdata:/var/lib/postgresql/data"]
volumes:
  data:
  media:
  pgdata:
  redisdata:
