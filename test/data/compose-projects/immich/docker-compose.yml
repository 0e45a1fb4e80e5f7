# After docker/docker-compose.yml in github.com/immich-app/immich. The test's registry has the image with the digest.
name: immich
services:
  immich-server:
    container_name: immich_server
    image: immich-server:${IMMICH_VERSION:-release}
    restart: always
    env_file: [.env]
    ports: ["2283:2283"]
    depends_on: [database, redis]
    volumes: ["${UPLOAD_LOCATION}:/data", "/etc/localtime:/etc/localtime:ro"]
    healthcheck: {disable: false}
  redis:
    container_name: immich_redis
    image: ${PINNED_REDIS}
    restart: always
    healthcheck: {test: redis-cli ping || exit 1, interval: 5s}
  database:
    container_name: immich_postgres
    image: postgres:15
    restart: always
    shm_size: 128mb
    environment:
      POSTGRES_USER: ${DB_USERNAME}
      POSTGRES_PASSWORD: ${DB_PASSWORD}
    volumes: ["${DB_DATA_LOCATION}:/var/lib/postgresql/data"]
