import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, watch, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { IdentityFiles } from '#agent/identity/identity-files.js'
import { nullLogger } from '#base/log.js'
import { ManagerDisk } from '#node/manager-disk.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '../../support/eventually.js'

describe('the disk of a manager', () => {
  let folder: string
  let disk: ManagerDisk
  const fill = (name: string): void => {
    mkdirSync(join(folder, name, 'wal'), { recursive: true })
    writeFileSync(join(folder, name, 'wal', '1.wal'), 'entries')
  }
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-manager-disk-'))
    disk = new ManagerDisk(folder, {} as IdentityFiles, systemClock, nullLogger)
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  it('forgets its log in one step, by moving it away', async () => {
    fill('raft')
    const names: unknown[] = []
    const watcher = watch(folder, (_, name) => names.push(name))
    try {
      await disk.forgetLog()
      await eventually('the log was moved', () => names.includes('raft.forgotten'))
    } finally {
      watcher.close()
    }
    assert.deepEqual(readdirSync(folder), [])
  })

  it('removes what a crash has left of a forgotten log', async () => {
    fill('raft.forgotten')
    await disk.forgetLog()
    assert.deepEqual(readdirSync(folder), [])
  })
})
