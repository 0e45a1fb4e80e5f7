# After docker-compose.yml in github.com/mastodon/mastodon. Only a proxy on the host can reach its port.
services:
  web:
    image: mastodon:4
    restart: always
    env_file: .env.production
    command: app serve
    ports: ["127.0.0.1:3000:3000"]
    networks: [outer, inner]
    depends_on: [db, redis]
    volumes: ["./public/system:/mastodon/public/system"]
    healthcheck: {test: [CMD-SHELL, "wget -qO- localhost:3000 | grep -q up || exit 1"], interval: 5s}
  sidekiq:
    image: mastodon:4
    restart: always
    env_file: .env.production
    command: app work
    networks: [outer, inner]
    depends_on: [db, redis]
    volumes: ["./public/system:/mastodon/public/system"]
  db:
    image: postgres:15
    restart: always
    shm_size: 256mb
    networks: [inner]
    environment: [POSTGRES_PASSWORD=for-a-test]
    volumes: ["./postgres15:/var/lib/postgresql/data"]
    healthcheck: {test: [CMD, pg_isready, -U, postgres], interval: 5s}
  redis:
    image: redis:7
    restart: always
    networks: [inner]
    volumes: ["./redis:/data"]
networks:
  outer:
  inner: {internal: true}
