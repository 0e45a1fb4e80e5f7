# After nextcloud-redis-mariadb in github.com/docker/awesome-compose. Redis has only the anonymous volume of its image.
services:
  nc:
    image: nextcloud
    restart: always
    networks: [cache, database]
    volumes: ["html:/var/www/html"]
    environment: [MYSQL_HOST=db, MYSQL_DATABASE=cloud, REDIS_HOST=redis]
  db:
    image: mariadb:10
    restart: always
    command: --transaction-isolation=READ-COMMITTED --binlog-format=ROW
    networks: [database]
    expose: [3306]
    volumes: ["mysql:/var/lib/mysql"]
    environment: [MYSQL_DATABASE=cloud]
  redis:
    image: redis:7
    restart: always
    networks: [cache]
    expose: [6379]
networks:
  cache:
  database:
volumes:
  html:
  mysql:
