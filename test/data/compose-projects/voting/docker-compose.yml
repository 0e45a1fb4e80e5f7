# After docker-compose.yml in github.com/dockersamples/example-voting-app. Nothing has a restart policy.
version: "3"
services:
  vote:
    build: ./vote
    command: app serve
    ports: ["5000:80"]
    volumes: ["./vote:/app"]
    networks: [front-tier, back-tier]
  worker:
    build: {context: ./vote}
    command: app work
    networks: [back-tier]
  redis:
    image: redis:7
    container_name: redis
    ports: ["6379"]
    networks: [back-tier]
  db:
    image: postgres:15
    container_name: db
    environment: {POSTGRES_PASSWORD: for-a-test}
    volumes: ["db-data:/var/lib/postgresql/data"]
    networks: [back-tier]
networks:
  front-tier:
  back-tier:
volumes:
  db-data:
