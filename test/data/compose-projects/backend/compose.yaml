# After nginx-golang-postgres in github.com/docker/awesome-compose. Only the database has a restart policy.
services:
  proxy:
    image: nginx
    ports: ["8081:80"]
    depends_on: [api]
    volumes:
      - {type: bind, source: ./nginx.conf, target: /etc/nginx/conf.d/default.conf, read_only: true}
  api:
    build: {context: api, target: builder}
    secrets: [password]
    depends_on:
      db: {condition: service_healthy}
  db:
    image: postgres:15
    restart: always
    user: postgres
    expose: [5432]
    secrets: [password]
    environment: [POSTGRES_DB=notes, POSTGRES_PASSWORD_FILE=/run/secrets/password]
    volumes: ["db-data:/var/lib/postgresql/data"]
    healthcheck: {test: [CMD, pg_isready], interval: 4s, timeout: 30s, retries: 50}
secrets:
  password: {file: password.txt}
volumes:
  db-data:
