# PostgreSQL with automatic failover on three hosts: see docs/guides/clusters.md.
services:
  db:
    build: .
    command: sh -c 'rebuild.py & exec patroni /patroni.yml'
    hostname: db-{{.Task.Slot}}
    deploy: {replicas: 3}
    x-cluster: true
    x-traffic-check: # There is no health check, because Patroni restarts PostgreSQL itself.
      http: 8008/primary
      primary: true
      replica: # It has caught up if it streams, and is less than 64 MB behind.
        test: psql -Atc 'SELECT latest_end_lsn - pg_last_wal_replay_lsn() < 64e6 FROM pg_stat_wal_receiver' | grep -q t
    shm_size: 1g # Parallel queries need more than the usual 64 MB.
    stop_grace_period: 1m
    configs: [patroni.yml]
    secrets: [password]
    volumes: ["db:/data"]
    networks: [default, etcd]

  etcd:
    build: .
    command: >- # An empty member joins the others if they answer.
      sh -c 'etcdctl --endpoints etcd:2379 member list && export ETCD_INITIAL_CLUSTER_STATE=existing;
      exec etcd --data-dir /data/etcd --auto-compaction-retention 1h'
    hostname: etcd-{{.Task.Slot}}
    deploy: {replicas: 3}
    x-cluster: true
    x-traffic-check: {http: 2379/health, interval: 2s}
    environment:
      ETCD_NAME: etcd-{{.Task.Slot}}
      ETCD_INITIAL_CLUSTER: etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd-{{.Task.Slot}}:2380
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd-{{.Task.Slot}}:2379
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    volumes: ["etcd:/data"]
    networks: [etcd] # etcd has no password, so only Patroni may reach it.

volumes:
  db: {name: "{{.Service.Name}}-{{.Task.Slot}}"}
  etcd: {name: "{{.Service.Name}}-{{.Task.Slot}}"}
networks: {etcd: {}}
configs:
  patroni.yml: {file: patroni.yml, template_driver: golang}
secrets:
  password: {external: true, name: pg_password}
