# Redis with automatic failover on three hosts: see README.md.
services:
  redis:
    image: redis:7
    user: redis
    # Redis stores its role in redis.conf. An empty member starts as a replica, because the others would copy an empty primary.
    # A former primary starts in its old role. It has no replica then, so min-replicas-to-write makes it refuse writes.
    command: >-
      sh -c '[ -s redis.conf ] || echo replicaof redis-1 6379 > redis.conf;
      exec redis-server ./redis.conf --replica-announce-ip $$(hostname) --protected-mode no
      --appendonly yes --appendfsync always --min-replicas-to-write 1'
    hostname: redis-{{.Task.Slot}}
    deploy: {replicas: 3}
    x-cluster: true
    healthcheck: {test: redis-cli ping, start_period: 1m, start_interval: 1s}
    x-traffic-check: {test: "redis-cli role | grep -qx master", primary: true, replica: {test: "redis-cli role | grep -qx connected"}}
    volumes: ["redis:/data"]

  sentinel:
    image: redis:7
    user: redis
    # Sentinel stores what it has learnt in its configuration, so that has to be on the volume.
    command: sh -c '[ -s sentinel.conf ] || cat /sentinel.conf > sentinel.conf; exec redis-server ./sentinel.conf --sentinel'
    hostname: sentinel-{{.Task.Slot}}
    deploy: {replicas: 3}
    x-cluster: true
    x-traffic-check: {test: "redis-cli -p 26379 sentinel ckquorum main | grep -q ^OK"}
    configs: [sentinel.conf]
    volumes: ["sentinel:/data"]

volumes:
  redis: {name: "{{.Service.Name}}-{{.Task.Slot}}"}
  sentinel: {name: "{{.Service.Name}}-{{.Task.Slot}}"}
configs:
  sentinel.conf: {file: sentinel.conf}
