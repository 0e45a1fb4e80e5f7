import { strict as assert } from 'node:assert'
import { deploymentAnswers, FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

/** Deploys a file. Returns the services and networks that were asked for, and the warnings. */
async function deploy(file: string, stack = 'st') {
  await using daemon = await FakeDaemon.start(deploymentAnswers)
  const { code, stderr } = await runLine(`stack deploy --resolve-image never -c - ${stack}`, {
    host: daemon.host,
    stdin: file,
  })
  return { code, stderr, services: daemon.changes?.Services ?? [], networks: daemon.changes?.Networks ?? [] }
}

describe('a service of a stack', () => {
  it('publishes each port of a range that leads to one port', async () => {
    const { services, stderr } = await deploy(`services:
  web:
    image: x
    ports: ["8000-8002:80", {published: 9000-9001, target: 90, proxy_protocol: v2}]`)
    const ports = services[0]?.EndpointSpec?.Ports?.map((port) => `${port.PublishedPort}:${port.TargetPort}`)
    assert.deepEqual(ports, ['8000:80', '8001:80', '8002:80', '9000:90', '9001:90'], stderr)
    assert.equal(Object.values(services[0]?.Labels ?? {}).filter((value) => value === 'v2').length, 2)
  })

  it('is not restarted with "restart: none", and refuses a word that Compose refuses', async () => {
    const { services } = await deploy('services: {a: {image: x, restart: none}}')
    assert.deepEqual(services[0]?.TaskTemplate?.RestartPolicy, { Condition: 'none' })
    for (const word of ['never', 'on_failure', 'on-failure:often']) {
      const { code, stderr } = await deploy(`services: {a: {image: x, restart: "${word}"}}`)
      assert.match(`${code} ${stderr}`, /^1 standard input:1: services\.a\.restart must be "no", always, /)
    }
  })

  it('has log options without a driver, and no log driver for an empty section', async () => {
    const { services } = await deploy(
      'services: {a: {image: x, logging: {options: {max-size: 1m}}}, b: {image: x, logging: {}}}',
    )
    assert.deepEqual(Object.fromEntries(services.map(({ Name, TaskTemplate }) => [Name, TaskTemplate?.LogDriver])), {
      st_a: { Name: '', Options: { 'max-size': '1m' } },
      st_b: undefined,
    })
  })
})

const everything = `
services:
  web:
    image: x
    platform: linux/arm64
    gpus: [{count: 2}]
    deploy: {resources: {reservations: {devices: [{driver: nvidia, device_ids: ["3"], capabilities: [gpu]}]}}}
    devices: ["/dev/null:/dev/n:r", "vendor.com/nic=a"]
    pull_policy: always
    networks: {n: {ipv4_address: 10.5.0.9, mac_address: "02:42:ac:11:00:05", gw_priority: 1, interface_name: eth7}}
    cgroup_parent: /apps
    cgroup: host
    security_opt: ["no-new-privileges:true"]
    userns_mode: auto
    uts: host
    runtime: runc
    privileged: true
    shm_size: 1m
    pid: host
    ipc: shareable
    cpuset: "0"
    cpu_shares: 5
    cpus: 1.5
    mem_limit: 100m
    memswap_limit: 150m
    mem_swappiness: 7
    pids_limit: 9
    domainname: d
    annotations: {a: b}
    blkio_config: {weight: 10}
    post_start: [{command: echo hi, user: root}]
    pre_stop: [{command: ["bye"], environment: [A=1]}]
    pre_start: [{command: migrate, image: tool}]
    depends_on:
      db: {condition: service_healthy, restart: true}
      job: {condition: service_completed_successfully, required: false}
  db: {image: x, restart: "no", network_mode: host}
  job: {image: x}
networks:
  n: {ipam: {config: [{subnet: 10.5.0.0/24}]}}
`

describe('the services of a stack', () => {
  it('have every setting that means something on a cluster', async () => {
    const { code, stderr, services, networks } = await deploy(everything)
    assert.deepEqual([code, stderr], [0, ''])
    const [db, job, web] = services
    const { TaskTemplate: task = {} } = web ?? {}
    assert.deepEqual(task.ContainerSpec?.Skep, {
      Privileged: true,
      ShmSize: 1048576,
      PidMode: 'host',
      IpcMode: 'shareable',
      UTSMode: 'host',
      UsernsMode: 'auto',
      CgroupnsMode: 'host',
      CgroupParent: '/apps',
      SecurityOpt: ['no-new-privileges:true'],
      Runtime: 'runc',
      CpusetCpus: '0',
      CpuShares: 5,
      Domainname: 'd',
      Annotations: { a: 'b' },
      BlockLimits: { BlkioWeight: 10 },
      PullPolicy: 'always',
      PostStart: [{ Command: ['echo', 'hi'], User: 'root' }],
      PreStop: [{ Command: ['bye'], Env: ['A=1'] }],
      Devices: [{ PathOnHost: '/dev/null', PathInContainer: '/dev/n', CgroupPermissions: 'r' }],
      DeviceRequests: [
        { Driver: 'cdi', DeviceIDs: ['vendor.com/nic=a'] },
        { Capabilities: [['gpu']], Count: 2 },
        { Capabilities: [['gpu']], Driver: 'nvidia', DeviceIDs: ['3'] },
      ],
    })
    assert.deepEqual(task.Resources, {
      Limits: { NanoCPUs: 1.5e9, MemoryBytes: 104857600, Pids: 9 },
      Reservations: { GenericResources: [{ DiscreteResourceSpec: { Kind: 'gpu', Value: 3 } }] },
      SwapBytes: 52428800,
      MemorySwappiness: 7,
    })
    assert.deepEqual(task.Placement, { Constraints: ['node.platform.os==linux', 'node.platform.arch==aarch64'] })
    assert.deepEqual(task.Networks, [
      {
        Target: 'st_n',
        Aliases: ['web'],
        DriverOpts: { 'com.docker.network.endpoint.ifname': 'eth7' },
        Skep: { Addresses: ['10.5.0.9'], MacAddress: '02:42:ac:11:00:05', GwPriority: 1 },
      },
    ])
    // Nobody else gets the address while the task is being replaced.
    const pools = networks.flatMap(({ IPAM: ipam }) => ipam?.Config ?? [])
    assert.deepEqual(
      pools.map(({ AuxiliaryAddresses: kept }) => kept),
      [{ web: '10.5.0.9' }],
    )
    assert.deepEqual(web?.Skep, {
      DependsOn: [
        { Service: 'st_db', Condition: 'service_healthy', Restart: true },
        { Service: 'st_job', Condition: 'service_completed_successfully', Optional: true },
      ],
      PreStart: [{ Command: ['migrate'], Image: 'tool' }],
    })
    assert.deepEqual(db?.TaskTemplate?.Networks, [{ Target: 'host' }])
    assert.deepEqual(db?.TaskTemplate?.RestartPolicy, { Condition: 'none' })
    // Somebody waits for its end, so it must not start again and again.
    assert.deepEqual(job?.TaskTemplate?.RestartPolicy, { Condition: 'none' })
  })

  it('name in a warning what a cluster has no use for', async () => {
    const file = `
services:
  web:
    image: x
    attach: false
    develop: {watch: [{action: sync, path: ., target: /a}]}
    container_name: c
    storage_opt: {size: 1G}
    pid: "service:db"
    networks: {default: {priority: 5}}
    x-own: 1
  db: {image: x}
`
    const { code, stderr } = await deploy(file)
    assert.equal(code, 0)
    assert.deepEqual(stderr.trim().split(/\n+/), [
      'Ignoring unsupported options: attach, develop, networks.priority, pid: service:db, storage_opt',
      'networks.priority: a task joins all of its networks before it starts: use gw_priority for the default gateway',
      'pid: service:db: tasks of two services may be on different nodes: run both programs in one service',
      "storage_opt: nodes do not limit a container's own files: put them on a tmpfs mount with a size",
    ])
  })

  it('are found by the names that a file gives them for one host', async () => {
    const file = `
services:
  web: {image: x, links: ["db:database", "cache"], networks: [front, back]}
  other: {image: x, links: ["cache:database"], networks: [back]}
  cache: {image: x, container_name: shop-cache, networks: [back]}
  db: {image: x, container_name: web, networks: [front, back]}
networks: {front: {}, back: {}}
`
    const { stderr, services } = await deploy(file)
    const aliases = Object.fromEntries(
      services.map(({ Name: name = '', TaskTemplate: task }) => [
        name,
        task?.Networks?.map(({ Target: target, Aliases: names }) => [target, ...(names ?? [])].join(' ')),
      ]),
    )
    assert.deepEqual(aliases, {
      st_web: ['st_back web', 'st_front web'],
      st_other: ['st_back other'],
      st_cache: ['st_back shop-cache cache'],
      // Its container's name is the name of another service.
      st_db: ['st_back database db', 'st_front database db'],
    })
    assert.match(
      stderr,
      /^links: other cannot have the name database for cache, because another service has it on network back/m,
    )
  })

  it('call a key ignored only where it has no effect', async () => {
    const { stderr, services } = await deploy(`
services:
  web: {image: x, container_name: shop-web, mac_address: "02:42:ac:11:00:02", networks: {default: {priority: 5}, host: {}}}
  db: {image: x, container_name: web}
networks: {host: {external: true}}
`)
    assert.match(stderr, /^Ignoring unsupported options: container_name: web\n/)
    assert.doesNotMatch(stderr, /deprecated|priority|shop-web/)
    const labels = services.map(({ Name, Labels }) => `${Name} ${Labels?.['compose.container-name']}`)
    assert.deepEqual(labels.sort(), ['st_db undefined', 'st_web shop-web'])
  })

  it('have the volumes of other services', async () => {
    const file = (more = ''): string => `
services:
  web: {image: x, volumes: ["own:/a"], volumes_from: ["db:ro"]}
  db: {image: x, volumes: ["data:/data", "other:/a", "/srv:/srv"${more}]}
volumes: {own: {}, data: {}, other: {}}
`
    const { stderr, services } = await deploy(file())
    assert.equal(stderr, '')
    const mounts = services.find(({ Name: name }) => name === 'st_web')?.TaskTemplate?.ContainerSpec?.Mounts
    assert.deepEqual(
      mounts?.map(({ Source: source, Target: target, ReadOnly: readOnly }) => [source, target, readOnly]),
      [
        ['st_own', '/a', undefined],
        ['st_data', '/data', true],
        ['/srv', '/srv', true],
      ],
    )
    const unnamed = await deploy(file(', /cache'))
    assert.equal(unnamed.code, 1)
    assert.match(unnamed.stderr, /services\.web\.volumes_from: the volume of db at \/cache has no name/)
  })

  it('have cluster volumes by their names, and groups of them', async () => {
    const file = (source: string): string => `
services: {web: {image: x, volumes: [{type: cluster, source: "${source}", target: /data, read_only: true}]}}
volumes: {own: {}, named: {name: disk}, theirs: {external: true}}
`
    for (const [source, expected] of [
      ['own', 'st_own'],
      ['named', 'disk'],
      ['theirs', 'theirs'],
      ['group:fast', 'group:fast'],
    ] as const) {
      const { stderr, services } = await deploy(file(source))
      assert.equal(stderr, '')
      assert.deepEqual(services[0]?.TaskTemplate?.ContainerSpec?.Mounts, [
        { Type: 'cluster', Source: expected, Target: '/data', ReadOnly: true },
      ])
    }
    assert.match((await deploy(file('other'))).stderr, /undefined volume "other"/)
  })

  it('are refused where a file puts them into the network of another one', async () => {
    const { code, stderr } = await deploy(`
services:
  vpn: {image: x, networks: [out]}
  web: {image: x, network_mode: "service:vpn"}
  own: {image: x, network_mode: host}
networks: {out: {}}
`)
    assert.equal(code, 1)
    assert.match(
      stderr,
      /^standard input:4: services.web.network_mode has no effect, so connections would not go through vpn\. .*\nNothing/,
    )
  })

  it('are on an overlay network where the file has a bridge', async () => {
    const { code, stderr, networks } = await deploy(`
services: {web: {image: x, networks: [n]}}
networks: {n: {driver: bridge, driver_opts: {com.docker.network.bridge.name: br-x, encrypted: ""}}}
`)
    assert.deepEqual(
      [code, networks.map(({ Driver: driver, Options: options }) => [driver, options])],
      [0, [['overlay', { encrypted: '' }]]],
    )
    assert.match(stderr, /networks\.driver: bridge: a bridge connects the containers of one host/)
  })

  it("belong to the stack with the file's name if none is given", async () => {
    const file = 'name: shop\nservices: {web: {image: x, command: "$COMPOSE_PROJECT_NAME"}}'
    assert.deepEqual(
      (await deploy(file, '')).services.map(({ Name: name }) => name),
      ['shop_web'],
    )
    const [given] = (await deploy(file, 'other')).services
    assert.deepEqual([given?.Name, given?.TaskTemplate?.ContainerSpec?.Args], ['other_web', ['other']])
    const nameless = await deploy('services: {web: {image: x}}', '')
    assert.deepEqual([nameless.code, nameless.services.length], [1, 0])
    assert.match(nameless.stderr, /requires 1 argument: the name of the stack/)
  })

  it('must not wait for each other', async () => {
    const { code, stderr } = await deploy('services: {a: {image: x, depends_on: [b]}, b: {image: x, depends_on: [a]}}')
    assert.equal(code, 1)
    assert.match(stderr, /dependency cycle detected: a -> b -> a/)
  })

  it('reserve the devices that a file reserves by name, and no others', async () => {
    const reservedFor = async (device: string) => {
      const file = `
services:
  web:
    image: x
    devices: ["vendor.com/nic=shared"]
    deploy: {resources: {reservations: {devices: [{driver: cdi, ${device}}]}}}`
      const { stderr, services } = await deploy(file)
      return services[0]?.TaskTemplate?.Resources?.Reservations?.GenericResources ?? stderr.trim()
    }
    const named = (kind: string, value: string) => ({ NamedResourceSpec: { Kind: kind, Value: value } })
    assert.deepEqual(await reservedFor('device_ids: ["vendor.com/nic=a", "vendor.com/nic=b", "vendor.com/nic=a"]'), [
      named('vendor.com/nic', 'vendor.com/nic=a'),
      named('vendor.com/nic', 'vendor.com/nic=b'),
    ])
    // Nodes report GPUs by their numbers. One with another name is any of them for the managers.
    const gpus = 'capabilities: [gpu], device_ids: ["nvidia.com/gpu=1", "nvidia.com/gpu=GPU-5f"]'
    assert.deepEqual(await reservedFor(gpus), [
      { DiscreteResourceSpec: { Kind: 'gpu', Value: 1 } },
      named('gpu', 'nvidia.com/gpu=1'),
    ])
    assert.match(
      String(await reservedFor('device_ids: ["1"]')),
      /invalid device "1" for the driver cdi: write vendor.com\/class=name$/,
    )
  })
})
