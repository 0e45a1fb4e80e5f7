# After wordpress-mysql in github.com/docker/awesome-compose. The uploads are in the anonymous volume of the image.
services:
  wordpress:
    image: wordpress:latest
    restart: always
    environment: [WORDPRESS_DB_HOST=db, WORDPRESS_DB_NAME=posts]
  db:
    image: mariadb:10
    restart: always
    command: "--default-authentication-plugin=mysql_native_password"
    expose: [3306, 33060]
    environment: [MYSQL_DATABASE=posts]
    volumes: ["db_data:/var/lib/mysql"]
volumes:
  db_data:
