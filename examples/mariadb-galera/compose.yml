# MariaDB with Galera on three hosts: see README.md.
services:
  mariadb:
    image: mariadb:10.11
    user: mysql
    entrypoint: sh -e /start.sh
    hostname: mariadb-{{.Task.Slot}}
    deploy: {replicas: 3}
    x-cluster: true
    # A member does not answer while it gets a full copy, which can take hours.
    healthcheck: {test: mariadb-admin ping, start_period: 24h, start_interval: 2s}
    x-traffic-check: {test: "mariadb -e \"SHOW STATUS LIKE 'wsrep_local_state_comment'\" | grep -q Synced"}
    stop_grace_period: 1m
    configs: [start.sh]
    volumes: ["mariadb:/var/lib/mysql"]

volumes:
  mariadb: {name: "{{.Service.Name}}-{{.Task.Slot}}"}
configs:
  start.sh: {file: start.sh}
