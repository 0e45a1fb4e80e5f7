import { strict as assert } from 'node:assert'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { portsNotice, portsWarning } from '#cli/commands/swarm/ports.js'
import { dockerFindings } from '#daemon/doctor/docker-findings.js'
import type { SystemInfo } from '#model/engine-api/system.js'
import { hostPorts } from '#node/beside-docker/docker-swarm.js'
import { listDataRoots } from '#node/beside-docker/dockerd.js'
import { keepPorts, PortChoice } from '#node/beside-docker/port-choice.js'
import type { SwarmState } from '#node/state-file.js'

describe("finding Docker's swarm on a host", () => {
  let root: string
  beforeEach(() => (root = mkdtempSync(join(tmpdir(), 'skep-host-'))))
  afterEach(() => rmSync(root, { recursive: true }))

  function write(path: string, text: string): void {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  function addProcess(pid: string, network: number, ...command: string[]): void {
    write(`proc/${pid}/comm`, `${command[0]}\n`)
    write(`proc/${pid}/cmdline`, `${command.join('\0')}\0`)
    mkdirSync(join(root, `proc/${pid}/ns`))
    symlinkSync(`net:[${network}]`, join(root, `proc/${pid}/ns/net`))
    symlinkSync(root, join(root, `proc/${pid}/root`))
  }
  const find = () => hostPorts(root).findDockerSwarm()

  it("looks for a stopped Docker's data where it was at the last migration, and in the snap's directory", async () => {
    const ofSnap = '/var/snap/docker/common/var-lib-docker'
    assert.deepEqual(await listDataRoots(root, '/srv/docker'), ['/var/lib/docker'])
    write(`${ofSnap}/engine-id`, '')
    assert.deepEqual(await listDataRoots(root, undefined), [ofSnap])
    write('srv/docker/engine-id', '')
    assert.deepEqual(await listDataRoots(root, '/srv/docker'), ['/srv/docker', ofSnap])
  })

  it('reads the files of a stopped dockerd, in the directory that daemon.json names', async () => {
    addProcess('1', 1, 'init')
    addProcess('self', 1, 'skepd')
    assert.equal(await find(), undefined)
    write('var/lib/docker/swarm/docker-state.json', '{"Listen')
    assert.equal(await find(), undefined, 'Docker is not installed')
    write('usr/bin/dockerd', '')
    assert.equal((await find())?.listenPort, 2377)
    write('etc/docker/daemon.json', '{"data-root":"/srv/my docker"}')
    assert.equal(await find(), undefined)
    const statePath = '/srv/my docker/swarm/docker-state.json'
    write(statePath, '{"ListenAddr":"[::]:2378"}')
    assert.deepEqual(await find(), { listenPort: 2378, isRunning: false })
  })

  it('follows the flags of a running dockerd, and ignores other network namespaces', async () => {
    addProcess('1', 1, 'init')
    addProcess('self', 2, 'skepd')
    addProcess('20', 1, 'dockerd')
    write('usr/bin/dockerd', '')
    for (const folder of ['var/lib/docker', 'other']) write(`${folder}/swarm/docker-state.json`, '{}')
    assert.equal(await find(), undefined)
    addProcess('30', 2, 'dockerd', '--data-root=/other')
    assert.deepEqual(await find(), { listenPort: 2377, isRunning: true })
  })

  it('reports a VXLAN port that both swarms need, while dockerd runs', async () => {
    const codesWith = async (DataPath: number): Promise<unknown[]> =>
      (await dockerFindings({ Cluster: 2378, DataPath, Probe: 7947 }, hostPorts(root))).map(({ Code }) => Code)
    addProcess('1', 1, 'init')
    addProcess('self', 1, 'skepd')
    write('var/lib/docker/swarm/docker-state.json', '{}')
    write('usr/bin/dockerd', '')
    assert.deepEqual(await codesWith(4789), [])
    addProcess('20', 1, 'dockerd')
    assert.deepEqual([await codesWith(4789), await codesWith(4790)], [['port-of-docker'], []])
  })

  it('lists a port that is bound', async () => {
    await using socket = createSocket('udp4').bind(0, '127.0.0.1')
    await once(socket, 'listening')
    assert.ok((await hostPorts().listBound()).has(`${socket.address().port}/udp`))
  })
})

describe("the ports of a node beside Docker's swarm", () => {
  const docker = { listenPort: 2377, isRunning: true }
  const beside = (...bound: string[]): PortChoice => new PortChoice(docker, new Set(bound))
  const at = (listened: number, advertised = listened, probePort?: number): SwarmState => ({
    listenAddress: `0.0.0.0:${listened}`,
    advertiseAddress: `[2001:db8::1]:${advertised}`,
    dataPathAddress: '2001:db8::1',
    followed: [],
    engineId: '',
    managers: [],
    ...(probePort && { probePort }),
  })

  it('are the usual ones without Docker', () => {
    const alone = new PortChoice(undefined, new Set(['4789/udp']))
    assert.equal(alone.replaceDataPathPort(4789), 4789)
    assert.deepEqual(alone.giveWay(at(2377), 'worker'), at(2377))
  })

  it("skip Docker's, also while those are closed, and those of other programs", () => {
    assert.deepEqual(beside().avoidDocker(at(2377), ''), at(2378, 2378, 7947))
    assert.deepEqual(beside('2378/tcp', '7947/udp').avoidDocker(at(2377), 'eth0', 7948), at(2379, 2379, 7949))
    assert.deepEqual([beside().replaceDataPathPort(4789), beside('4790/udp').replaceDataPathPort(4789)], [4790, 4791])
    const moved = new PortChoice({ ...docker, listenPort: 2378 }, new Set())
    assert.deepEqual(moved.avoidDocker(at(2377), ''), at(2379, 2379, 7947))
  })

  it("are those that the user names, with a warning if they are Docker's", () => {
    assert.deepEqual(beside().avoidDocker(at(3000, 2377), 'eth0:2377'), at(3000, 2377, 7947))
    assert.deepEqual(beside().avoidDocker(at(2377, 3000), 'eth0:3000'), at(3000, 3000, 7947))
    assert.deepEqual(beside().avoidDocker(at(2377), 'eth0:2377'), at(2377, 2377, 7947))
    const info = (Cluster: number, DataPath: number): SystemInfo =>
      ({ Swarm: { Skep: { Ports: { Cluster, DataPath, Probe: 7947 } } } }) as SystemInfo
    assert.equal(portsWarning(info(2378, 4790)), '')
    assert.match(portsWarning(info(2377, 4789)), /2377\/tcp.*name no port.*\n.*4789\/udp.*--data-path-port 4790/)
    assert.doesNotMatch(portsNotice(info(2378, 4789)), /keeps its ports/)
  })

  it('give way once, if the node chose them without knowing of Docker', () => {
    assert.deepEqual(beside().giveWay(at(2377), 'worker'), at(2378, 2378, 7947))
    assert.deepEqual(beside().giveWay(at(2377), 'manager'), at(2377, 2377, 7947))
    assert.deepEqual(beside('7947/udp').giveWay(at(2378, 2378, 7947), 'worker'), at(2378, 2378, 7947))
    const stopped = new PortChoice({ ...docker, isRunning: false }, new Set())
    assert.deepEqual(stopped.giveWay(at(2378), 'manager'), at(2378, 2378, 7947))
    assert.deepEqual(stopped.giveWay(at(2377), 'worker'), at(2377))
  })

  it('stay when the node gets another address', () => {
    assert.deepEqual(keepPorts(at(2377), 'eth1', at(2379, 2379, 7948)), at(2379, 2379, 7948))
  })
})
