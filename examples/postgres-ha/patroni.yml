# skep fills in the slot and the password. The settings: https://patroni.readthedocs.io/en/latest/yaml_configuration.html
scope: db
name: db-{{.Task.Slot}}
etcd3: {hosts: "etcd-1:2379,etcd-2:2379,etcd-3:2379"}
postgresql:
  listen: 0.0.0.0:5432
  connect_address: db-{{.Task.Slot}}:5432
  data_dir: /data/postgres
  use_unix_socket: true
  use_pg_rewind: true
  create_replica_methods: [copy]
  copy: {command: copy_primary.py, keep_data: true}
  pg_hba: [local all all peer, host all all all scram-sha-256, host replication replicator all scram-sha-256]
  authentication:
    superuser:
      username: postgres
      password: &password |-
        {{secret "password"}}
    replication: {username: replicator, password: *password}
restapi:
  listen: 0.0.0.0:8008
  connect_address: db-{{.Task.Slot}}:8008
  authentication: {username: patroni, password: *password}
bootstrap:
  initdb: [data-checksums]
  dcs: # Read only once. Change these with "patronictl edit-config".
    ttl: 20
    loop_wait: 2
    retry_timeout: 9
    synchronous_mode: true
    synchronous_mode_strict: true
    failsafe_mode: true
    postgresql:
      parameters: # rebuild.py adds those that a running cluster lacks.
        wal_keep_size: 2GB # Each member keeps this much WAL for one that is away, whose slot Patroni drops.
        max_slot_wal_keep_size: 10GB # The primary keeps at most this much for one that is slow.
