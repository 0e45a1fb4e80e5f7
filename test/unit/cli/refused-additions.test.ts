import { strict as assert } from 'node:assert'
import { Readable } from 'node:stream'
import { readStreamUpTo } from '#sys/read-text.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine } from './support/run-line.js'

describe('what cannot be done as it is written', function () {
  this.timeout(30_000)
  let daemon: ManagerDaemon
  beforeEach(async () => {
    daemon = await startManagerDaemon(1)
  })
  afterEach(() => daemon[Symbol.asyncDispose]())

  async function run(line: string, stdin: string, code: number): Promise<string> {
    const outcome = await runLine(line, { host: daemon.host, stdin })
    assert.equal(outcome.code, code, `${stdin.slice(0, 300)}\n${outcome.stdout}${outcome.stderr}`)
    return outcome.stderr
  }
  const deploy = (keys: string, top = '', code = 0, more = ''): Promise<string> =>
    run(
      'stack deploy --resolve-image never -c - shop',
      `{services: {${more} web: {image: "x:1", ${keys}}}, ${top}}`,
      code,
    )
  const bridge = (option: string): string => `networks: {default: {driver_opts: {com.docker.network.bridge.${option}}}}`

  it('is refused for each key about data or access, in a new stack and in one that runs', async () => {
    const files = [
      ['volume_driver: nfs', '', 'services.web.volume_driver'],
      ['volumes_from: ["container:old"]', '', 'services.web.volumes_from.container:old'],
      ['network_mode: "container:vpn"', '', 'services.web.network_mode'],
      [
        'network_mode: host, ports: [{target: 80, published: 80, host_ip: 127.0.0.1, mode: host}]',
        '',
        'services.web.ports',
      ],
      ['ports: [{target: 80, x-allow: [10.0.0.0/8]}]', '', 'services.web.ports: x-allow'],
      ['pre_start: [{command: [a], read_only: true}]', '', 'services.web.pre_start.read_only'],
      [
        'volumes: [{type: bind, source: /srv, target: /a, volume: {subpath: b}}]',
        '',
        'services.web.volumes./a.volume.subpath',
      ],
      [
        'volumes: [{target: /a, volume: {labels: {skep.copies: "2"}}}]',
        '',
        'services.web.volumes./a.volume.labels.skep.copies',
      ],
      ['x-failover: true', '', 'services.web.x-failover'],
      ['', 'x-failvoer: true', 'x-failvoer'],
      ['', 'x-snapshot: {path: off}', 'x-snapshot'],
      ['', 'x-paths: {./data: volume}', 'x-paths'],
      ['', bridge('enable_icc: "false"'), 'networks.default.driver_opts.com.docker.network.bridge.enable_icc'],
      [
        '',
        bridge('host_binding_ipv4: 127.0.0.1'),
        'networks.default.driver_opts.com.docker.network.bridge.host_binding_ipv4',
      ],
      ['networks: [theirs]', 'networks: {theirs: {external: true, internal: true}}', 'networks.theirs.internal'],
      ['', 'secrets: {key: {external: true, content: new}}', 'secrets.key.content'],
    ] as const
    await run('network create --driver overlay theirs', '', 0)
    for (const _stack of ['new', 'runs']) {
      for (const [keys, top, key] of files) {
        const refusal = await deploy(keys, top, 1)
        assert.ok(refusal.includes(`${key} has no effect`) && refusal.endsWith('Nothing was changed.\n'), refusal)
      }
      await deploy('storage_opt: {size: 1G}, x-owner: me', 'x-backups: {own: anchor}')
    }
  })

  it('stays with a stack that has had it before its keys were noted, but goes to no new service', async () => {
    await deploy('')
    await daemon.manager.store.update((tx) => {
      const { reading: _, ...stack } = tx.get('stack', 'shop') ?? assert.fail('no stack')
      tx.update('stack', stack)
    })
    await deploy('x-failover: true', '', 1, 'db: {image: "x:1", volume_driver: nfs},')
    assert.match(await deploy('x-failover: true'), /^WARNING: services.web.x-failover has no effect/)
    assert.equal(await deploy('x-failover: true, hostname: other'), '')
    await deploy('x-failover: true, volume_driver: nfs', '', 1)
  })

  it('is refused for a secret, config or variable over its limit, of which only the beginning is read', async () => {
    for (const [kind, limit] of [
      ['secret', 512_000],
      ['config', 1_024_000],
    ] as const) {
      const refusal = new RegExp(`${kind} data is too large: the limit is ${limit} bytes`)
      assert.match(await run(`${kind} create a /dev/zero`, '', 1), refusal)
      assert.match(await run(`${kind} create a -`, 'x'.repeat(limit + 1), 1), refusal)
      await run(`${kind} create a -`, 'x'.repeat(limit), 0)
      assert.match(await run(`${kind} update a /dev/zero`, '', 1), refusal)
      assert.match(await deploy('', `${kind}s: {b: {file: /dev/zero}}`, 1), refusal)
    }
    assert.match(await deploy('env_file: /dev/zero', '', 1), /larger than 16 MB/)
    assert.match(
      await deploy(`environment: {A: ${'x'.repeat(131_070)}}`, '', 1),
      /the variable A is larger than 128 KB/,
    )
    await deploy(`environment: {A: ${'x'.repeat(131_069)}}`)
    const endless: Readable = new Readable({ read: () => endless.push(Buffer.alloc(1000)) })
    assert.ok((await readStreamUpTo(endless, 5000)).length > 5000)
  })
})
