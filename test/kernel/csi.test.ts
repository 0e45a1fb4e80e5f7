import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { callController } from '#agent/data/csi/controller.js'
import { CsiDrivers } from '#agent/data/csi/drivers.js'
import { NodeVolumes, type MountedVolume } from '#agent/data/csi/node-volumes.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { mountsBelow, unmountAll } from '#engine/kernel/mount.js'
import type { ManagedPlugin } from '#engine/plugin-protocol/plugins.js'
import type { CsiAnswer } from '#model/data/csi.js'
import type { VolumeId } from '#model/ids.js'
import type { VolumeAssignment } from '#model/volume.js'
import { Code, CsiDriverServer, SharedStorage } from '../support/data/csi-driver.js'
import { eventually } from '../support/eventually.js'
import { ManualClock } from '../support/clocks/manual-clock.js'
import { MemoryKeyValue } from '../support/cluster/memory-key-value.js'

const accessMode = { scope: 'single', sharing: 'none', mount: true, fsType: '', mountFlags: [] } as const

describe('a storage driver (CSI)', () => {
  let folder: string
  let clock: ManualClock
  let kv: MemoryKeyValue
  let server: CsiDriverServer
  let drivers: CsiDrivers
  let volumes: NodeVolumes
  let held: boolean

  const open = (managed: ManagedPlugin[] = []): void => {
    drivers = new CsiDrivers({
      managed: { withInterface: () => managed, find: () => undefined },
      folders: { sockets: [join(folder, 'csi')], specs: [join(folder, 'specs')] },
      clock,
      log: nullLogger,
    })
    volumes = new NodeVolumes({
      drivers,
      bucket: kv.bucket<MountedVolume>('volumes'),
      folder: join(folder, 'mounts'),
      clock,
      isHeld: () => held,
      rng: seededRng(1),
      log: nullLogger,
    })
  }
  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skep-csi-'))
    clock = new ManualClock()
    kv = new MemoryKeyValue()
    held = false
    const storage = new SharedStorage(join(folder, 'storage'))
    server = await new CsiDriverServer(join(folder, 'csi/disks.sock'), 'here', storage, {
      segments: { rack: '1' },
    }).start()
    open()
  })
  afterEach(() => {
    volumes.close()
    server.kill()
    for (const { target } of mountsBelow(folder)) unmountAll(target)
    rmSync(folder, { recursive: true, force: true })
  })

  const create = (): Promise<CsiAnswer> =>
    callController(drivers, {
      call: 'create',
      driver: 'disks',
      secrets: {},
      name: 'data',
      parameters: {},
      accessMode: { ...accessMode, mountFlags: [] },
      requiredBytes: 5,
      limitBytes: 0,
      requisite: [],
      preferred: [],
    })
  const attach = async (readOnly = false): Promise<VolumeAssignment> => {
    const { info } = await create()
    const { volumeId, volumeContext } = info!
    const access = { ...accessMode, mountFlags: [] }
    const { publishContext = {} } = await callController(drivers, {
      call: 'publish',
      driver: 'disks',
      secrets: {},
      volumeId,
      csiNodeId: 'here',
      accessMode: access,
      volumeContext,
      readOnly,
    })
    const id = 'v1' as VolumeId
    return {
      id,
      name: 'data',
      driver: 'disks',
      volumeId,
      accessMode: access,
      volumeContext,
      publishContext,
      secrets: {},
    }
  }
  const assign = (...given: VolumeAssignment[]): void =>
    volumes.apply({ kind: 'complete', volumes: given, removedVolumes: [] })

  it('is described to the managers with its place', async () => {
    assert.deepEqual(await drivers.probeDrivers(), {
      answering: [{ name: 'disks', controller: true, nodeId: 'here', volumesMax: 0, segments: { rack: '1' } }],
      registered: ['disks'],
    })
  })

  it('mounts a volume for tasks, and unmounts it if it is withdrawn during a restart of the daemon', async () => {
    await assert.rejects(volumes.mount('v1', false), /not attached to this node yet/)
    assign(await attach())
    const { path, isDevice } = await volumes.mount('v1', false)
    assert.equal(isDevice, false)
    writeFileSync(join(path, 'x'), 'here')
    assert.equal(readFileSync(join(folder, 'storage/data/x'), 'utf8'), 'here')
    assert.deepEqual(await volumes.mount('v1', false), { path, isDevice })
    await assert.rejects(volumes.release('v1'), /assigned to this node again/)
    volumes.close()
    open()
    held = true
    assign()
    await assert.rejects(volumes.release('v1'), /a container still has volume data/)
    held = false
    await volumes.release('v1')
    assert.deepEqual([mountsBelow(folder), existsSync(path), kv.bucket('volumes').list()], [[], false, []])
    await volumes.release('v1')
  })

  it('attaches and mounts a volume read-only on the node of a reader, where a writer has to wait', async () => {
    const volume = await attach(true)
    assert.equal(volume.publishContext['access'], 'read')
    assign({ ...volume, accessMode: { ...volume.accessMode, scope: 'multi', sharing: 'onewriter' }, readOnly: true })
    const { path } = await volumes.mount('v1', true)
    assert.throws(() => writeFileSync(join(path, 'x'), 'here'), { code: 'EROFS' })
    await assert.rejects(volumes.mount('v1', false), /not attached to this node for writing yet/)
  })

  it('lets a task prepare on a volume that the container of its predecessor still has', async () => {
    assign(await attach())
    const first = await volumes.mount('v1', false)
    held = true
    assert.deepEqual(await volumes.mount('v1', false), first)
  })

  it('is asked again until it has unmounted a withdrawn volume', async () => {
    assign(await attach())
    await volumes.mount('v1', false)
    server.faults.set('NodeUnpublishVolume', { code: Code.unavailable, details: 'busy' })
    volumes.apply({ kind: 'incremental', volumes: [], removedVolumes: ['v1'] })
    await eventually('it was asked', () => server.calls.includes('NodeUnpublishVolume data'))
    server.faults.clear()
    await eventually('nothing is mounted', async () => {
      await clock.advance(2_000)
      return mountsBelow(folder).length === 0
    })
  })

  it('a driver that is gone leaves no mounts on a node that leaves the swarm', async () => {
    assign(await attach())
    await volumes.mount('v1', false)
    server.kill()
    await volumes.clear()
    assert.deepEqual([mountsBelow(folder), kv.bucket('volumes').list()], [[], []])
  })

  it('a driver that refuses, answers nonsense, hangs or dies gets an error with its name', async () => {
    server.faults.set('CreateVolume', { code: Code.exhausted, details: 'the array is full' })
    await assert.rejects(create(), { kind: 'exhausted', message: 'driver disks: CreateVolume: the array is full' })
    server.faults.set('CreateVolume', 'silence')
    const late = assert.rejects(create(), {
      kind: 'deadline',
      message: 'driver disks did not answer CreateVolume in 45 s',
    })
    await eventually(
      'the driver is asked',
      () => server.calls.filter((call) => call === 'CreateVolume data').length === 2,
    )
    await clock.advance(45_000)
    await late
    server.faults.set('CreateVolume', 'nonsense')
    await assert.rejects(create(), /driver disks answered CreateVolume with nonsense/)
    server.kill()
    await assert.rejects(create(), /storage driver disks not found: install its plugin, or put its socket into/)
    writeFileSync(join(folder, 'csi/disks.sock'), '')
    mkdirSync(join(folder, 'specs'))
    writeFileSync(join(folder, 'specs/disks.spec'), `unix://${join(folder, 'gone.sock')}`)
    await assert.rejects(create(), /driver disks: Probe: .*(connect|ENOENT)/i)
  })

  it('in a plugin has its volumes where the host finds them, and cannot lead containers elsewhere', async () => {
    const root = join(folder, 'plugin')
    const onHost = (path: string) => ({ root, path })
    open([{ name: 'disks:latest', socketPath: join(folder, 'csi/disks.sock'), timeoutSeconds: 0, onHost }])
    const volume = await attach()
    assign(volume)
    // The driver of this test sees the paths of the host.
    mkdirSync(join(root, 'data/published'), { recursive: true })
    symlinkSync('/etc', join(root, 'data/published/v1'))
    server.faults.set('NodePublishVolume', 'nothing')
    server.faults.set('NodeStageVolume', 'nothing')
    await assert.rejects(volumes.mount('v1', false), /said that it mounted the volume, but there is nothing at/)
    assert.ok(
      server.targets.every((path) => path.startsWith('/data/')),
      server.targets.join(),
    )
  })
})
