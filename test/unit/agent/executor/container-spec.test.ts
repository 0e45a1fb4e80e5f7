import { strict as assert } from 'node:assert'
import { containerName, containerRequest } from '#agent/executor/container-spec.js'
import { taskFiles, type FileSource } from '#agent/executor/task-files.js'
import { fillIn, taskTemplateValues } from '#model/services/task-template-values.js'
import { attach } from '#agent/executor/network-attachment.js'
import type { Network } from '#model/network.js'
import type { Config, Secret } from '#model/secret.js'
import { TemporaryError } from '#agent/executor/controller.js'
import { taskOf } from '#test/support/cluster/agent-task.js'

const node = { id: 'node-id', hostname: 'host-1', platform: { os: 'linux', architecture: 'x86_64' } }
const plain = { mode: 'default', endpoints: {} }

describe('the container of a task', () => {
  it('gets cluster volumes as directories or devices of the node', () => {
    const mount = (source: string, readOnly: boolean) =>
      ({ type: 'cluster', source, target: `/${source}`, readOnly, consistency: '' }) as const
    const task = taskOf('abc', {}, { mounts: [mount('files', true), mount('disk', false)] })
    const at = (source: string, isDevice: boolean) => ({
      source,
      target: `/${source}`,
      path: `/mnt/${source}`,
      isDevice,
    })
    const { HostConfig: host } = containerRequest(task, node, plain, [], [at('files', false), at('disk', true)])
    assert.deepEqual(host.Mounts, [{ Type: 'bind', Source: '/mnt/files', Target: '/files', ReadOnly: true }])
    assert.deepEqual(host.Devices, [{ PathOnHost: '/mnt/disk', PathInContainer: '/disk', CgroupPermissions: 'rw' }])
  })

  it('has the name and the labels of Swarm mode', () => {
    const request = containerRequest(taskOf('abc', {}, { labels: { own: 'x' } }), node, plain, [])
    assert.equal(containerName(taskOf('abc')), 'web.1.abc')
    assert.equal(containerName(taskOf('abc', { slot: 0 })), 'web.node-id.abc')
    assert.deepEqual(request.Labels, {
      own: 'x',
      'com.docker.swarm.node.id': 'node-id',
      'com.docker.swarm.service.id': 'web-id',
      'com.docker.swarm.service.name': 'web',
      'com.docker.swarm.task': '',
      'com.docker.swarm.task.id': 'abc',
      'com.docker.swarm.task.name': 'web.1.abc',
    })
  })

  it('has log options for the default driver of its node', () => {
    const task = taskOf('t1')
    task.spec.logDriver = { name: '', options: { 'max-size': '1m' } }
    assert.deepEqual(containerRequest(task, node, plain, []).HostConfig?.LogConfig, {
      Type: '',
      Config: { 'max-size': '1m' },
    })
  })

  it('has every setting of the spec', () => {
    const task = taskOf(
      'abc',
      {
        endpoint: {
          spec: { mode: 'vip', ports: [] },
          virtualIps: [],
          ports: [
            { name: '', protocol: 'tcp', targetPort: 80, publishedPort: 8080, publishMode: 'host' },
            { name: '', protocol: 'udp', targetPort: 53, publishedPort: 0, publishMode: 'host' },
            { name: '', protocol: 'tcp', targetPort: 81, publishedPort: 8081, publishMode: 'ingress' },
          ],
        },
        assignedGenericResources: [
          { kind: 'gpu', value: 'GPU-0' },
          { kind: 'gpu', value: 'GPU-1' },
          { kind: 'ssd', count: 2 },
        ],
      },
      {
        command: ['/bin/app'],
        args: ['-v'],
        hostname: '{{.Service.Name}}-{{.Task.Slot}}',
        env: ['A={{.Node.Hostname}}', 'B=1'],
        dir: '/srv',
        user: '5',
        groups: ['g'],
        tty: true,
        openStdin: true,
        readOnly: true,
        stopSignal: 'SIGINT',
        stopGracePeriodNs: 1_500_000_000,
        healthCheck: {
          test: ['CMD', 'true'],
          intervalNs: 1,
          timeoutNs: 2,
          startPeriodNs: 3,
          startIntervalNs: 4,
          retries: 5,
        },
        hosts: ['10.0.0.1 db database'],
        dns: { nameservers: ['1.1.1.1'], search: ['x'], options: ['ndots:1'] },
        init: true,
        sysctls: { a: 'b' },
        capabilityAdd: ['NET_ADMIN'],
        capabilityDrop: ['ALL'],
        ulimits: [{ name: 'nofile', soft: 1, hard: 2 }],
        oomScoreAdj: 9,
        privileges: { noNewPrivileges: true, seccomp: { mode: 'unconfined', profile: new Uint8Array() } },
        mounts: [
          {
            type: 'volume',
            source: 'data-{{.Task.Slot}}',
            target: '/data',
            readOnly: false,
            consistency: '',
            volume: {
              noCopy: true,
              labels: { s: '{{.Service.Name}}' },
              subpath: '',
              driver: { name: 'local', options: { o: 'x' } },
            },
          },
          {
            type: 'tmpfs',
            source: '',
            target: '/tmp',
            readOnly: false,
            consistency: '',
            tmpfs: { sizeBytes: 10, mode: 0o1777, options: ['noexec', 'uid=5'] },
          },
          {
            type: 'bind',
            source: '/a',
            target: '/b',
            readOnly: true,
            consistency: '',
            bind: {
              propagation: 'rslave',
              nonRecursive: true,
              createMountpoint: true,
              readOnlyNonRecursive: false,
              readOnlyForceRecursive: false,
            },
          },
        ],
      },
    )
    task.spec.resources = {
      limits: { nanoCpus: 5e8, memoryBytes: 1000, pids: 7 },
      reservations: { nanoCpus: 1, memoryBytes: 500, generic: [] },
      swapBytes: 200,
    }
    task.spec.logDriver = { name: 'json-file', options: { 'max-size': '1m' } }
    const request = containerRequest(task, node, plain, [{ source: '/run/x/secret', target: '/run/secrets/key' }])
    const { HostConfig: host, Labels: _labels, NetworkingConfig: _network, ...config } = request
    assert.deepEqual(config, {
      Image: 'app:1',
      Entrypoint: ['/bin/app'],
      Cmd: ['-v'],
      Hostname: 'web-1',
      Env: ['A=host-1', 'B=1', 'DOCKER_RESOURCE_GPU=GPU-0,GPU-1', 'DOCKER_RESOURCE_SSD=2'],
      WorkingDir: '/srv',
      User: '5',
      Tty: true,
      OpenStdin: true,
      StopSignal: 'SIGINT',
      StopTimeout: 2,
      Healthcheck: { Test: ['CMD', 'true'], Interval: 1, Timeout: 2, StartPeriod: 3, StartInterval: 4, Retries: 5 },
      ExposedPorts: { '80/tcp': {}, '53/udp': {}, '81/tcp': {} },
    })
    assert.deepEqual(host, {
      NetworkMode: 'default',
      PortBindings: { '80/tcp': [{ HostPort: '8080' }], '53/udp': [{ HostPort: '' }] },
      Mounts: [
        {
          Type: 'volume',
          Source: 'data-1',
          Target: '/data',
          ReadOnly: false,
          VolumeOptions: { NoCopy: true, Labels: { s: 'web' }, DriverConfig: { Name: 'local', Options: { o: 'x' } } },
        },
        {
          Type: 'tmpfs',
          Source: '',
          Target: '/tmp',
          ReadOnly: false,
          TmpfsOptions: { SizeBytes: 10, Mode: 0o1777, Options: [['noexec'], ['uid', '5']] },
        },
        {
          Type: 'bind',
          Source: '/a',
          Target: '/b',
          ReadOnly: true,
          BindOptions: {
            Propagation: 'rslave',
            NonRecursive: true,
            CreateMountpoint: true,
            ReadOnlyNonRecursive: false,
            ReadOnlyForceRecursive: false,
          },
        },
        {
          Type: 'bind',
          Source: '/run/x/secret',
          Target: '/run/secrets/key',
          ReadOnly: true,
        },
      ],
      ReadonlyRootfs: true,
      GroupAdd: ['g'],
      ExtraHosts: ['db:10.0.0.1', 'database:10.0.0.1'],
      Dns: ['1.1.1.1'],
      DnsSearch: ['x'],
      DnsOptions: ['ndots:1'],
      Init: true,
      Sysctls: { a: 'b' },
      CapAdd: ['NET_ADMIN'],
      CapDrop: ['ALL'],
      Ulimits: [{ Name: 'nofile', Soft: 1, Hard: 2 }],
      OomScoreAdj: 9,
      SecurityOpt: ['no-new-privileges=true', 'seccomp=unconfined'],
      Devices: [],
      NanoCpus: 5e8,
      Memory: 1000,
      PidsLimit: 7,
      MemoryReservation: 500,
      MemorySwap: 1200,
      LogConfig: { Type: 'json-file', Config: { 'max-size': '1m' } },
      RestartPolicy: { Name: 'no' },
    })
  })

  it('has the settings that Docker’s services lack', () => {
    const request = { driver: '', count: 2, deviceIds: [], capabilities: ['gpu'], options: {} }
    const task = taskOf(
      'abc',
      { assignedGenericResources: ['nvidia.com/gpu=3', 'nvidia.com/gpu=4'].map((value) => ({ kind: 'gpu', value })) },
      {
        domainname: 'example.org',
        usernsMode: 'host',
        utsMode: 'host',
        cgroupnsMode: 'private',
        runtime: 'runc',
        cgroupParent: '/apps',
        cpusetCpus: '0-1',
        cpuShares: 512,
        cpuPeriod: 1000,
        cpuQuota: 500,
        oomKillDisable: true,
        annotations: { a: 'b' },
        deviceCgroupRules: ['c 1:3 mr'],
        securityOptions: ['apparmor=strict'],
        blockLimits: {
          weight: 100,
          weightDevice: [],
          readBps: [{ path: '/dev/a', rate: 5 }],
          readIops: [],
          writeBps: [],
          writeIops: [],
        },
        deviceRequests: [request, { ...request, count: -1 }],
      },
    )
    const { HostConfig: host, Domainname: domain } = containerRequest(task, node, plain, [])
    const wanted: typeof host = {
      UsernsMode: 'host',
      UTSMode: 'host',
      CgroupnsMode: 'private',
      Runtime: 'runc',
      CgroupParent: '/apps',
      CpusetCpus: '0-1',
      CpuShares: 512,
      CpuPeriod: 1000,
      CpuQuota: 500,
      OomKillDisable: true,
      Annotations: { a: 'b' },
      DeviceCgroupRules: ['c 1:3 mr'],
      SecurityOpt: ['apparmor=strict'],
      BlkioWeight: 100,
      BlkioDeviceReadBps: [{ Path: '/dev/a', Rate: 5 }],
      // The GPUs that the managers reserved, not the first ones.
      DeviceRequests: [
        { Count: 0, DeviceIDs: ['nvidia.com/gpu=3', 'nvidia.com/gpu=4'], Capabilities: [['gpu']] },
        { Count: -1, Capabilities: [['gpu']] },
      ],
    }
    assert.equal(domain, 'example.org')
    for (const [name, value] of Object.entries(wanted))
      assert.deepEqual(host[name as keyof typeof host], value, `HostConfig.${name}`)
  })

  it('gets the devices that it only reserves, each once', () => {
    const requestsOf = (assigned: [string, string][], deviceRequests: object[] = []) =>
      containerRequest(
        taskOf(
          'abc',
          { assignedGenericResources: assigned.map(([kind, value]) => ({ kind, value })) },
          { deviceRequests: deviceRequests as never },
        ),
        node,
        plain,
        [],
      ).HostConfig?.DeviceRequests
    const fpga = 'vendor.com/fpga=a'
    assert.deepEqual(
      requestsOf([
        ['gpu', 'nvidia.com/gpu=1'],
        ['vendor.com/fpga', fpga],
        ['licence', 'blue'],
      ]),
      [{ Driver: 'cdi', DeviceIDs: ['nvidia.com/gpu=1', fpga] }],
    )
    const all = { driver: '', count: -1, deviceIds: [], capabilities: ['gpu'], options: {} }
    assert.deepEqual(requestsOf([['gpu', 'nvidia.com/gpu=1']], [all]), [{ Count: -1, Capabilities: [['gpu']] }])
    const one = { driver: 'cdi', count: 0, deviceIds: [fpga], capabilities: [], options: {} }
    assert.equal(requestsOf([['vendor.com/fpga', fpga]], [one])?.length, 1)
    const whole = { ...one, deviceIds: ['vendor.com/fpga=all'] }
    assert.equal(requestsOf([['vendor.com/fpga', fpga]], [whole])?.length, 1)
    // A number of GPUs does not include those that the container names.
    const [first, second] = ['nvidia.com/gpu=0', 'nvidia.com/gpu=1']
    const gpus = [
      { ...one, deviceIds: [first] },
      { ...all, count: 1 },
    ]
    assert.deepEqual(
      requestsOf(
        [
          ['gpu', first],
          ['gpu', second],
        ],
        gpus,
      )?.map(({ DeviceIDs: ids }) => ids),
      [[first], [second]],
    )
  })

  it('has the security profiles and labels of the spec', () => {
    const options = (privileges: object) =>
      containerRequest(taskOf('abc', {}, { privileges: { noNewPrivileges: false, ...privileges } }), node, plain, [])
        .HostConfig?.SecurityOpt
    assert.deepEqual(options({ seccomp: { mode: 'custom', profile: Buffer.from('{"x":1}') } }), ['seccomp={"x":1}'])
    assert.deepEqual(
      options({ seccomp: { mode: 'default', profile: new Uint8Array() }, appArmor: { mode: 'default' } }),
      undefined,
    )
    assert.deepEqual(options({ appArmor: { mode: 'disabled' } }), ['apparmor=unconfined'])
    assert.deepEqual(options({ seLinux: { disable: true, user: 'u', role: '', type: '', level: '' } }), [
      'label=disable',
    ])
    assert.deepEqual(options({ seLinux: { disable: false, user: 'u', role: '', type: 't', level: '' } }), [
      'label=user:u',
      'label=type:t',
    ])
  })

  it('has the values of its templates, and invalid templates are refused', () => {
    const values = taskTemplateValues(taskOf('abc'), node)
    const cases: [string, string][] = [
      ['plain', 'plain'],
      ['{{.Service.ID}} {{ .Task.ID }} {{.Task.Name}}', 'web-id abc web.1.abc'],
      ['{{.Node.ID}}/{{.Node.Platform.OS}}/{{.Node.Platform.Architecture}}', 'node-id/linux/x86_64'],
      ['{{index .Service.Labels "tier"}}{{.Service.Labels.tier}}[{{.Service.Labels.none}}]', 'frontfront[]'],
      ['a {{- .Task.Slot -}} b', 'a1b'],
      ['{{upper .Service.Name | printf "%s-%d" "x"}}', 'x-WEB'],
      ['{{join (split "a,b" ",") "+"}}', 'a+b'],
    ]
    for (const [text, wanted] of cases) assert.equal(fillIn(text, values), wanted)
    for (const bad of [
      '{{',
      '{{.Service.Color}}',
      '{{constructor}}',
      '{{.Node.__proto__}}',
      '{{"a" "b"}}',
      '{{}}',
      '{{range .X}}',
      '{{nothing 1}}',
    ]) {
      assert.throws(() => fillIn(bad, values), /invalid template/, bad)
    }
    assert.throws(
      () => containerRequest(taskOf('abc', {}, { env: ['A={{.Nope}}'] }), node, plain, []),
      /can't evaluate field Nope/,
    )
  })

  it('has its secrets and configs as files', () => {
    const secret = { id: 's1', spec: { name: 'key', labels: {}, data: Buffer.from('hidden') } } as unknown as Secret
    const config = {
      id: 'c1',
      spec: {
        name: 'conf',
        labels: {},
        data: Buffer.from('{{if eq (env "MODE") "web=1"}}{{.Service.Name}}{{end}} {{secret "key"}}{{env "NONE"}}'),
        templating: { name: 'golang', options: {} },
      },
    } as unknown as Config
    const source: FileSource = {
      secret: (id) => (id === 's1' ? secret : undefined),
      config: (id) => (id === 'c1' ? config : undefined),
    }
    const values = taskTemplateValues(taskOf('abc'), node)
    const file = { name: 'key', uid: '7', gid: '', mode: 0o400 }
    const secrets = [{ id: 's1', name: 'key', file }]
    const configs = [{ id: 'c1', name: 'conf', file: { name: '/etc/app.conf', uid: '0', gid: '8', mode: 0o444 } }]
    assert.deepEqual(
      taskFiles({ env: ['MODE={{.Service.Name}}=1'], secrets, configs }, source, values).map((one) => ({
        ...one,
        data: Buffer.from(one.data).toString(),
      })),
      [
        { target: '/run/secrets/key', data: 'hidden', uid: 7, gid: 0, mode: 0o400 },
        { target: '/etc/app.conf', data: 'web hidden', uid: 0, gid: 8, mode: 0o444 },
      ],
    )
    assert.throws(
      () => taskFiles({ env: [], secrets: [{ id: 's2', name: 'late', file }], configs: [] }, source, values),
      (thrown) => thrown instanceof TemporaryError && /waiting for secret late/.test(thrown.message),
    )
    assert.throws(
      () =>
        taskFiles(
          { env: [], secrets: [{ id: 's1', name: 'key', file: { ...file, name: '../..' } }], configs: [] },
          source,
          values,
        ),
      /cannot be the name of a file/,
    )
    assert.throws(
      () =>
        taskFiles(
          { env: [], secrets: [{ id: 's1', name: 'key', file: { ...file, uid: 'root' } }], configs: [] },
          source,
          values,
        ),
      /a number is expected/,
    )
  })

  it('is attached to its networks, the ingress one last', async () => {
    const network = (name: string, given: Partial<Network['spec']> = {}): Network =>
      ({
        id: `${name}-id`,
        meta: { version: 1, createdAtMs: 0, updatedAtMs: 0 },
        pendingDelete: false,
        spec: {
          name,
          labels: {},
          driver: { name: 'overlay', options: {} },
          ipv6Enabled: false,
          internal: false,
          attachable: false,
          ingress: false,
          scope: 'swarm',
          configFrom: '',
          ...given,
        },
      }) as unknown as Network
    const attachment = (one: Network) => ({
      network: one,
      addresses: ['10.0.1.5/24', 'fd00::5/64'],
      aliases: ['www'],
      driverOptions: {},
    })
    const ensured: string[] = []
    const cluster = {
      ensure: (one: Network) => Promise.resolve(ensured.push(one.spec.name)).then(() => one.spec.name),
      release: () => Promise.resolve(),
    }
    const task = taskOf('abc', {
      networks: [attachment(network('ingress', { ingress: true })), attachment(network('back'))],
    })
    const plan = await attach(task, cluster)
    assert.equal(plan.mode, 'back')
    assert.deepEqual(Object.keys(plan.endpoints), ['back', 'ingress'])
    assert.deepEqual(plan.endpoints['back'], {
      IPAMConfig: { IPv4Address: '10.0.1.5', IPv6Address: 'fd00::5' },
      Aliases: ['web', 'www'],
    })
    assert.deepEqual(
      await attach(taskOf('x', { networks: [attachment(network('host', { scope: 'local' }))] }), undefined),
      { mode: 'host', endpoints: {} },
    )
    await assert.rejects(attach(task, undefined), /this node cannot take part in network back/)
    await assert.rejects(
      attach(taskOf('x', { networks: [attachment(network('ingress', { ingress: true }))] }), undefined),
      /publish the service's ports with mode=host/,
    )
  })
})
