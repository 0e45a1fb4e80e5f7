# After docker-compose.yml in github.com/netbox-community/netbox-docker. Three services share its volumes.
services:
  netbox: &netbox
    image: netbox:${VERSION-latest}
    build:
      context: .
      args: ["BRANCH=${VERSION-main}"]
    depends_on: [postgres, redis, netbox-worker]
    env_file: netbox.env
    volumes:
      - ./nginx:/etc/netbox/config:ro
      - netbox-media-files:/opt/netbox/media
      - netbox-report-files:/etc/netbox/reports:ro
  netbox-worker:
    <<: *netbox
    depends_on: [redis]
    entrypoint: [app]
    command: [work]
  nginx:
    image: nginx
    ports: ["8083:80"]
    depends_on: [netbox]
    volumes: ["./nginx:/etc/nginx/conf.d/:ro", "netbox-media-files:/opt/netbox/media:ro"]
  postgres:
    image: postgres:15
    env_file: netbox.env
    volumes: ["netbox-postgres-data:/var/lib/postgresql/data"]
  redis:
    image: redis:7
    command: redis-server --appendonly yes
    volumes: ["netbox-redis-data:/data"]
volumes:
  netbox-media-files: {driver: local}
  netbox-report-files: {driver: local}
  netbox-postgres-data: {driver: local}
  netbox-redis-data: {driver: local}
