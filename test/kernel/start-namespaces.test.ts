import { strict as assert } from 'node:assert'
import { mkdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { nullLogger } from '#base/log.js'
import { listMounts, mount, MountFlag, unmountAll } from '#engine/kernel/mount.js'
import { StartNamespaces } from '#engine/runtime/start-namespaces.js'
import type { HostConfig } from '#model/engine-api/container.js'
import { systemClock } from '#sys/system-clock.js'
import { collect, engineForSuite, runToEnd, type EngineHost } from '../support/engine/engine-host.js'

describe('starts on a host with many containers', function () {
  this.timeout(60_000)
  let host: EngineHost
  let folder: string
  engineForSuite((opened) => ({ host, folder } = opened))
  beforeEach(() => (host.engine.context.settings.manyContainers = 0))

  const namespaceOf = (pid: number | 'self'): string => readlinkSync(`/proc/${pid}/ns/mnt`)

  /** Starts a container that stays. Returns its id, and the ids of its process and of its supervisor. */
  async function started(HostConfig: HostConfig): Promise<{ id: string; pid: number; supervisor: number }> {
    const { Id: id = '' } = await host.engine.create(undefined, {
      Image: 'busybox',
      Cmd: ['sleep', '1000'],
      HostConfig,
    })
    await host.engine.start(id)
    const { process, conmon } = host.engine.find(id).record.state
    return { id, pid: must(process, 'it runs').pid, supervisor: must(conmon, 'it is supervised').pid }
  }

  it('gives a container the same mounts as on any host, and leaves none of any container with its supervisor', async () => {
    const settings = { Binds: ['data:/data'], Tmpfs: { '/scratch': '' } }
    const before = { namespace: namespaceOf('self'), folder: readlinkSync('/proc/self/cwd') }
    host.engine.context.settings.manyContainers = 1
    const [first, second] = [await started(settings), await started(settings)]
    assert.equal(namespaceOf(first.supervisor), before.namespace)
    assert.notEqual(namespaceOf(second.supervisor), before.namespace)
    assert.deepEqual({ namespace: namespaceOf('self'), folder: readlinkSync('/proc/self/cwd') }, before)

    const seenBy = (pid: number): string[] =>
      listMounts(pid).map(({ target, type, options, propagation }) => [target, type, options, propagation].join(' '))
    assert.deepEqual(seenBy(second.pid), seenBy(first.pid))
    const isOfContainer = ({ type, target }: { type: string; target: string }): boolean =>
      target.startsWith(folder) && (type === 'overlay' || type === 'nsfs' || target.includes('/volumes/'))
    assert.deepEqual(listMounts(second.supervisor).filter(isOfContainer), [])
    assert.match(readFileSync(`/proc/${second.pid}/net/dev`, 'utf8'), /eth0/)
    writeFileSync(`/proc/${first.pid}/root/data/note`, 'shared')
    assert.equal(readFileSync(`/proc/${second.pid}/root/data/note`, 'utf8'), 'shared')
  })

  it('delivers output and the exit code', async () => {
    const ended = await runToEnd(host, ['sh', '-c', 'echo out; exit 3'])
    assert.deepEqual(ended, { stdout: 'out\n', stderr: '', exitCode: 3 })
  })

  it('runs an exec in the container', async () => {
    const { id } = await started({ Tmpfs: { '/only-here': '' } })
    const execId = await host.engine.execs.create(id, { Cmd: ['ls', '-d', '/only-here'], AttachStdout: true })
    assert.equal((await collect((await host.engine.execs.start(execId, {})).output)).stdout, '/only-here\n')
  })

  it("starts a container with a user's directory among the host's mounts", async () => {
    const { supervisor } = await started({ Binds: [`${folder}:/host:ro`] })
    assert.equal(namespaceOf(supervisor), namespaceOf('self'))
  })

  describe('their namespaces', () => {
    let disk: string
    before(() => {
      disk = join(folder, 'disk')
      for (const target of [disk, join(disk, 'below')]) {
        mkdirSync(target)
        mount({ source: 'tmpfs', target, type: 'tmpfs' })
        mount({ source: 'none', target, flags: MountFlag.shared })
        writeFileSync(join(target, 'file'), 'there')
      }
    })
    after(() => unmountAll(disk))

    it('bring the mounts below a directory along, which stay on the host afterwards', () => {
      using namespaces = new StartNamespaces([folder], systemClock, nullLogger)
      const read = (): string => readFileSync(join(disk, 'below/file'), 'utf8')
      {
        using namespace = must(namespaces.open([disk]), 'the kernel makes it')
        assert.equal(namespace.run(read), 'there')
      }
      assert.equal(read(), 'there')
    })

    it('are not used if they lack a mount point', () => {
      using namespaces = new StartNamespaces([folder], systemClock, nullLogger)
      const before = namespaceOf('self')
      assert.equal(namespaces.open([join(disk, 'below')]), undefined)
      assert.equal(namespaceOf('self'), before)
    })
  })
})
