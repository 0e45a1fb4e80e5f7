import { strict as assert } from 'node:assert'
import { existsSync, lstatSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { makeFoldersAbove, findMissingMountPoints, removeEmptyMountPoints } from '#engine/build/run/mount-points.js'

describe('the mount points of a RUN', () => {
  let folder: string
  let layer: string
  let host: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-places-'))
    layer = join(folder, 'layer')
    host = join(folder, 'host')
    mkdirSync(join(layer, 'etc'), { recursive: true })
    mkdirSync(join(host, 'a/b'), { recursive: true })
    writeFileSync(join(host, 'a/file'), '')
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const targets = ['/m/a/b', '/m/a/file', '/etc/full/x']
  const makeMountPoints = (): string[] => {
    const mountPoints = findMissingMountPoints(layer, targets)
    for (const path of ['m/a/b', 'etc/full/x']) mkdirSync(join(layer, path), { recursive: true })
    writeFileSync(join(layer, 'm/a/file'), '')
    return mountPoints
  }

  it('are removed after the command, unless it wrote something there', () => {
    const mountPoints = makeMountPoints()
    writeFileSync(join(layer, 'etc/full/y'), '')
    removeEmptyMountPoints(layer, mountPoints)
    assert.deepEqual(
      ['m', 'etc', 'etc/full/x', 'etc/full/y'].map((path) => existsSync(join(layer, path))),
      [false, true, false, true],
    )
  })

  it('are in directories with the usual mode, which stay if the command wrote something there', () => {
    const mountPoints = findMissingMountPoints(layer, targets)
    makeFoldersAbove(layer, mountPoints)
    const above = ['m', 'm/a', 'etc/full']
    assert.deepEqual(
      above.map((path) => lstatSync(join(layer, path)).mode & 0o7777),
      above.map(() => 0o755),
    )
    assert.ok(!existsSync(join(layer, 'm/a/b')))
    writeFileSync(join(layer, 'etc/full/y'), '')
    removeEmptyMountPoints(layer, mountPoints)
    assert.deepEqual(
      above.map((path) => existsSync(join(layer, path))),
      [false, false, true],
    )
  })

  it('are removed only from the layer, even if the command left a link to the host', () => {
    const mountPoints = makeMountPoints()
    renameSync(join(layer, 'm'), join(layer, 'moved'))
    symlinkSync(host, join(layer, 'm'))
    removeEmptyMountPoints(layer, mountPoints)
    assert.ok(existsSync(join(host, 'a/b')), 'the empty folder of the host is kept')
    assert.ok(existsSync(join(host, 'a/file')), 'the empty file of the host is kept')
    assert.ok(existsSync(join(layer, 'moved/a/b')))
  })
})
