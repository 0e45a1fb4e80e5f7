import { strict as assert } from 'node:assert'
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../../support/eventually.js'
import { printLogs, startLab } from '../../lab/swarm.js'

/** Leftovers are compared exactly, so one in any of these shows. */
const total = 200
const atOnce = 6
/** The number of connections to clients and of working threads changes by itself, so it is not compared. */
const spareDescriptors = 20

describe('containers that are created and removed all the time', function () {
  this.timeout(240_000)
  let lab: Lab
  let host: LabHost

  before(async () => {
    lab = await startLab(1)
    host = lab.host(1)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(async () => {
    await lab?.close()
  })

  async function api<T>(method: string, path: string, body?: unknown): Promise<T> {
    const answer = await host.api(method, `/v1.45${path}`, body, 120_000)
    assert.ok(answer.status < 300, `${method} ${path}: ${answer.status} ${answer.body}`)
    return (answer.body.startsWith('{') ? JSON.parse(answer.body) : undefined) as T
  }

  /** Runs one container from creation to removal, on its own network, with a port, a volume and a name. */
  async function live(n: number): Promise<void> {
    const { Id } = await api<{ Id: string }>('POST', `/containers/create?name=mayfly-${n}`, {
      Image: 'busybox',
      Cmd: n % 2 === 0 ? ['true'] : ['sleep', '3600'],
      StopSignal: 'SIGKILL',
      ExposedPorts: { '80/tcp': {} },
      Volumes: { '/data': {} },
      HostConfig: { NetworkMode: n % 3 === 0 ? 'own' : 'bridge', PortBindings: { '80/tcp': [{}] } },
    })
    await api('POST', `/containers/${Id}/start`)
    // Half of them exit by themselves, and the others are removed while they run.
    if (n % 2 === 0) assert.equal((await api<{ StatusCode: number }>('POST', `/containers/${Id}/wait`)).StatusCode, 0)
    await api('DELETE', `/containers/${Id}?force=1&v=1`)
  }

  /** Counts everything that containers use on the host. */
  async function belongings() {
    const pid = host.daemon?.pid ?? 0
    const list = (folder: string): string[] => {
      try {
        return readdirSync(folder).sort()
      } catch {
        return []
      }
    }
    const mounts = readFileSync(`/proc/${pid}/mountinfo`, 'utf8')
      .split('\n')
      .filter((line) => line.includes(lab.folder)).length
    return {
      rules: (await host.runOk('nft', ['-s', 'list', 'ruleset'])).split('\n').length,
      links: (JSON.parse(await host.runOk('ip', ['-json', 'link'])) as { ifname: string }[])
        .map(({ ifname }) => ifname)
        .sort(),
      mounts,
      containers: list(join(host.dataRoot, 'containers')),
      volumes: list(join(host.dataRoot, 'volumes')),
      layers: list(join(host.dataRoot, 'overlay')).length,
      running: list(join(host.execRoot, 'c')),
      exits: list(join(host.execRoot, 'exits')),
      namespaces: list(join(host.execRoot, 'netns')),
      cgroups: (
        await host.run('find', ['/sys/fs/cgroup', '-type', 'd', '-path', `*${host.cgroupParent}/*`, '-maxdepth', '6'])
      ).stdout,
    }
  }

  const descriptors = (): string[] =>
    readdirSync(`/proc/${host.daemon?.pid ?? 0}/fd`).map((fd) => {
      try {
        return readlinkSync(`/proc/${host.daemon?.pid ?? 0}/fd/${fd}`)
      } catch {
        return 'closed'
      }
    })

  it(`leave nothing behind after ${total} times`, async () => {
    await host.docker('network', 'create', 'own')
    // The first containers create what is created once and kept.
    for (let n = 0; n < 6; n++) await live(n)
    // The kernel removes devices in the background, and files are removed after the answer.
    const before = await eventually('the first are gone', async () => {
      const now = await belongings()
      return now.containers.length > 0 || now.links.some((name) => name.startsWith('skv')) ? undefined : now
    })
    const descriptorsBefore = descriptors().length
    let next = 6
    const worker = async (): Promise<void> => {
      while (next < total) await live(next++)
    }
    await Promise.all(Array.from({ length: atOnce }, worker))
    await eventually('all is as it was', async () => {
      assert.deepEqual(await belongings(), before)
      return true
    })
    const open = descriptors()
    assert.ok(
      open.length <= descriptorsBefore + spareDescriptors,
      `${open.length} descriptors, ${descriptorsBefore} before: ${open.join(' ')}`,
    )
    assert.equal(await host.docker('ps', '-aq'), '')
    assert.equal(await host.docker('volume', 'ls', '-q'), '')
    await host.docker('network', 'rm', 'own')
  })
})
