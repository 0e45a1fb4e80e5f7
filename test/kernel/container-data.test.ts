import { strict as assert } from 'node:assert'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ContainerDataKeeper } from '#agent/executor/container-data.js'
import { nullLogger } from '#base/log.js'
import { userFilesHere } from '#engine/containers/files/user-files.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '../support/eventually.js'
import { MoveNode } from '../support/data/move-node.js'
import { containerSpec, task, taskSpec } from '../support/cluster/objects.js'

describe("the data of a task's container", () => {
  let root: string
  let node: MoveNode
  let keeper: ContainerDataKeeper
  beforeEach(async () => {
    // Some systems have /tmp in memory.
    root = mkdtempSync('/var/tmp/skep-container-data-')
    node = await new MoveNode('node', join(root, 'node'), new Map()).start()
    keeper = new ContainerDataKeeper({
      volumes: node.volumes,
      files: userFilesHere,
      clock: systemClock,
      log: nullLogger,
    })
  })
  afterEach(async () => {
    await node.moves.end()
    rmSync(root, { recursive: true, force: true })
  })

  it('includes writable directories on the disk, also behind a volume, but no files and nothing in memory', async () => {
    writeFileSync(join(root, 'file'), '')
    await node.volumes.ensure({ name: 'bound', options: { type: 'none', o: 'bind', device: root } })
    const bind = (source: string): MountSpec => ({
      type: 'bind',
      source,
      target: '/data',
      readOnly: false,
      consistency: '',
    })
    const mounts: MountSpec[] = [
      bind('/dev/shm'),
      bind(root),
      bind(join(root, 'file')),
      { ...bind(root), readOnly: true },
      { ...bind('bound'), type: 'volume' },
    ]
    const here = { id: 'n1', hostname: 'h1', platform: { os: 'linux', architecture: 'amd64' } }
    const found = await keeper.examine(
      task('t', { spec: taskSpec({ container: containerSpec({ mounts }) }) }),
      here,
      {},
    )
    assert.deepEqual(found, { imageVolumes: [], directoryMounts: [1, 4] })
  })

  it("keeps the largest and the three newest of the image's volumes, in whatever order their tasks go", async () => {
    const containers: ContainerInspectResponse[] = []
    for (const content of ['a'.repeat(100_000), 'b', 'c', 'd', 'e', 'f', '']) {
      const { name, mountpoint } = await node.volumes.ensure({})
      if (content !== '') writeFileSync(join(mountpoint, 'rows'), content)
      containers.unshift({
        State: { Status: 'exited', StartedAt: '2026-01-01T00:00:00Z' },
        Config: { Labels: { 'com.docker.swarm.service.name': 'db' } },
        Mounts: [{ Type: 'volume', Name: name, Destination: '/var/db' }],
      })
      await eventually('the next volume is newer', async () => systemClock.nowMs() > node.volumes.createdMsOf(name))
    }
    await Promise.all([...containers, ...containers].map((container) => keeper.keepImageVolumes(container)))
    const kept = (await node.volumes.list({ usage: false })).filter(
      ({ Labels }) => Labels?.['skep.kept-aside'] === 'db-var-db' && Labels['skep.kept-until'],
    )
    assert.deepEqual(kept.map(({ Mountpoint = '' }) => readFileSync(join(Mountpoint, 'rows'), 'utf8')[0]).sort(), [
      'a',
      'd',
      'e',
      'f',
    ])
  })
})
