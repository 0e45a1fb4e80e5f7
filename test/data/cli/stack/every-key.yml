# Each key of the Compose specification once. test/unit/cli/stack-keys.test.ts leaves out one after another.
version: "3"
name: everything
include: [{path: [included.yml], env_file: [one.env], project_directory: sub}]
x-own: 1
services:
  all:
    image: x
    annotations: {a: b}
    attach: false
    blkio_config:
      weight: 10
      weight_device: [{path: /dev/a, weight: 20}]
      device_read_bps: [{path: /dev/a, rate: 1m}]
      device_read_iops: [{path: /dev/a, rate: 10}]
      device_write_bps: [{path: /dev/a, rate: 1m}]
      device_write_iops: [{path: /dev/a, rate: 10}]
    build: &build
      context: .
      dockerfile: D
      entitlements: [network.host]
      args: {A: "1"}
      ssh: [default]
      labels: {a: b}
      cache_from: [a]
      cache_to: [b]
      no_cache: true
      no_cache_filter: [s]
      additional_contexts: {c: .}
      pull: true
      extra_hosts: ["h=10.0.0.1"]
      isolation: default
      network: host
      provenance: "true"
      sbom: "true"
      target: t
      secrets: [{source: typed, target: t, uid: "1", gid: "1", mode: 0400}]
      shm_size: 1m
      tags: [t]
      ulimits: {nproc: 5}
      platforms: [linux/amd64]
      privileged: true
    cap_add: [NET_ADMIN]
    cap_drop: [CHOWN]
    cgroup: host
    cgroup_parent: /apps
    command: [a]
    configs: [{source: typed, target: /c, uid: "1", gid: "2", mode: 0400}]
    container_name: c
    cpu_count: 2
    cpu_percent: 50
    cpu_period: 1000
    cpu_quota: 2000
    cpu_rt_period: 1
    cpu_rt_runtime: 1
    cpu_shares: 5
    cpuset: "0"
    credential_spec: {config: typed, file: f, registry: r}
    depends_on: {other: {condition: service_healthy, restart: true, required: false}}
    deploy:
      mode: replicated
      replicas: 2
      endpoint_mode: dnsrr
      labels: {a: b}
      update_config: &rollout
        parallelism: 2
        delay: 1s
        failure_action: continue
        monitor: 2s
        max_failure_ratio: 0.5
        order: start-first
      rollback_config: *rollout
      resources:
        limits: {cpus: 2, memory: 100m, pids: 9}
        reservations:
          cpus: 1
          memory: 50m
          devices: [{capabilities: [gpu], driver: nvidia, device_ids: ["3"], options: {a: b}}, {capabilities: [gpu], count: 2}]
          generic_resources: [{discrete_resource_spec: {kind: k, value: 2}}]
      restart_policy: {condition: on-failure, delay: 1s, max_attempts: 3, window: 9s}
      placement:
        constraints: [node.role==manager]
        preferences: [{spread: node.labels.a}]
        max_replicas_per_node: 2
    develop:
      watch:
        - {path: ., action: sync+exec, target: /a, include: [a], ignore: [b], initial_sync: true, exec: &hook {command: a, user: u, privileged: true, working_dir: /w, environment: [A=1]}}
    device_cgroup_rules: ["c 1:1 r"]
    devices: [{source: /dev/null, target: /dev/n, permissions: r}]
    dns: [10.0.0.1]
    dns_opt: [a]
    dns_search: [b]
    domainname: d
    entrypoint: [e]
    env_file: [{path: one.env, required: true}, {path: raw.env, format: raw}, {path: missing.env, required: false}]
    environment: {B: "2"}
    expose: ["80"]
    extends: {service: base, file: base.yml}
    external_links: [a]
    extra_hosts: ["h=10.0.0.1"]
    group_add: ["5"]
    healthcheck: {test: [CMD, a], timeout: 1s, interval: 2s, retries: 3, start_period: 4s, start_interval: 1s}
    hostname: h
    init: true
    ipc: host
    isolation: default
    label_file: [one.env]
    labels: {a: b}
    links: ["other:alias"]
    logging: {driver: json-file, options: {a: b}}
    mac_address: "02:42:ac:11:00:05"
    mem_swappiness: 7
    models: {m: {endpoint_var: E, model_var: M}}
    networks:
      n:
        aliases: [b]
        driver_opts: {a: b}
        gw_priority: 1
        interface_name: eth7
        ipv4_address: 10.5.0.9
        ipv6_address: fd00::9
        link_local_ips: [169.254.1.1]
        priority: 5
      default:
        mac_address: "02:42:ac:11:00:06"
    oom_kill_disable: true
    oom_score_adj: 5
    pid: host
    platform: linux/arm64
    ports: [{name: web, mode: host, target: 80, published: "8080", protocol: udp, app_protocol: http, host_ip: 127.0.0.1}]
    post_start: [*hook]
    pre_start: [{command: a, cpus: 1, user: u, privileged: true, working_dir: /w, environment: [A=1], image: tool, per_replica: true}]
    pre_stop: [*hook]
    privileged: true
    provider: {type: t, options: {a: b}}
    pull_policy: always
    pull_refresh_after: 1h
    read_only: true
    runtime: runc
    secrets: [{source: typed, target: s, uid: "1", gid: "2", mode: 0400}]
    security_opt: ["no-new-privileges:true"]
    shm_size: 1m
    stdin_open: true
    stop_grace_period: 9s
    stop_signal: INT
    storage_opt: {size: 1G}
    sysctls: {a: b}
    tmpfs: [/t]
    tty: true
    ulimits: {nofile: {soft: 1, hard: 2}}
    use_api_socket: true
    user: u
    userns_mode: host
    uts: host
    volume_driver: d
    volumes:
      - {type: volume, source: data, target: /v, read_only: true, consistency: cached, volume: {labels: {own: c}, nocopy: true, subpath: s}}
      - {type: bind, source: /srv, target: /b, bind: {selinux: z, propagation: rshared, create_host_path: true, recursive: disabled}}
      - {type: tmpfs, target: /m, tmpfs: {size: 1m, mode: 0700}}
      - {type: cluster, source: 'group:fast', target: /fast}
      - {type: image, source: x, target: /i, image: {subpath: s}}
    volumes_from: [other]
    working_dir: /w
    x-autoscale: min=1,max=2,requests=10
    x-backup-check: test -s /v/rows
    x-canary: 1
    x-cluster: true
    x-follow: report
    x-http: [a.test=80]
    x-rebalance: auto
    x-traffic-check: {http: 8008/primary, primary: true}
  other:
    image: x
    cgroupns_mode: host
    healthcheck: {disable: true}
    cpus: 1.5
    gpus: [{capabilities: [gpu], driver: nvidia, device_ids: ["3"], options: {a: b}}, {count: 2}]
    mem_limit: 100m
    memswap_limit: 150m
    mem_reservation: 50m
    network_mode: host
    pids_limit: 9
    restart: "no"
    scale: 2
    volumes: ["data:/other"]
  everywhere: {image: x, deploy: {mode: global}, networks: [theirs], volumes: ["theirs:/t"]}
  debug: {image: x, profiles: [debug]}
networks:
  n:
    name: named
    driver: other
    driver_opts: {a: b}
    internal: true
    attachable: true
    labels: {a: b}
    enable_ipv4: true
    enable_ipv6: true
    ipam: {driver: d, options: {a: b}, config: [{subnet: 10.5.0.0/24, gateway: 10.5.0.2, ip_range: 10.5.0.0/25, aux_addresses: {a: 10.5.0.7}}]}
  theirs: {external: true}
volumes:
  data: {name: named, driver: d, driver_opts: {a: b}, labels: {a: b}, x-backup: off, x-snapshot: off, x-failover: false}
  theirs: {external: true}
secrets: &data
  typed: {name: named, file: one.env, labels: {a: b}, template_driver: golang}
  variable: {environment: HERE}
  inline: {content: text}
  driven: {driver: d, driver_opts: {a: b}}
  theirs: {external: true}
configs: *data
models:
  m: {name: n, model: m, context_size: 1, runtime_flags: [a]}
jobs: {once: {image: tool, triggers: {manual: true}}}
x-paths: {./data: volume}
x-snapshot: off
x-failover: true
x-backup: {schedule: "@hourly"}
