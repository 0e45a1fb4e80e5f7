# After gitea-postgres in github.com/docker/awesome-compose. Like Nextcloud, it calls its database db.
version: "3"
services:
  gitea:
    image: gitea/gitea:latest
    restart: always
    ports: ["3001:3000"]
    environment: [DB_HOST=db:5432, DB_NAME=forge, DB_USER=forge, DB_PASSWD=for-a-test]
    volumes: ["repositories:/data"]
  db:
    image: postgres:15
    restart: always
    expose: [5432]
    environment: [POSTGRES_USER=forge, POSTGRES_PASSWORD=for-a-test]
    volumes: ["db_data:/var/lib/postgresql/data"]
volumes:
  db_data:
  repositories:
