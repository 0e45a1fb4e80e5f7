# After contrib/docker-compose/basic.yml in github.com/miniflux/v2. The database is found by the name of its container.
services:
  miniflux:
    image: miniflux/miniflux:latest
    container_name: miniflux
    restart: always
    ports: ["8082:8080"]
    environment: ["DATABASE_URL=postgres://feeds:for-a-test@postgres/feeds?sslmode=disable"]
    depends_on:
      db: {condition: service_healthy}
  db:
    image: postgres:15
    container_name: postgres
    environment: [POSTGRES_USER=feeds, POSTGRES_PASSWORD=for-a-test]
    volumes: ["miniflux-db:/var/lib/postgresql/data"]
    healthcheck: {test: [CMD-SHELL, "pg_isready -U $${POSTGRES_USER}"], interval: 5s, start_period: 30s}
volumes:
  miniflux-db:
