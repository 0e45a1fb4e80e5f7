import { strict as assert } from 'node:assert'
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { nullLogger } from '#base/log.js'
import { swarmBackupFindings, swarmBackupMetrics } from '#daemon/swarm-backups/reports.js'
import { listExpired, SwarmBackupSchedule, type SwarmScheduleDeps } from '#daemon/swarm-backups/schedule.js'
import { swarmBackupLabels, type SwarmBackupFlags } from '#daemon/swarm-backups/settings.js'
import { eventually } from '#test/support/eventually.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'

describe('scheduled backups of the swarm', () => {
  const hourMs = 3_600_000
  let folder: string
  let flags: SwarmBackupFlags
  let clock: ManualClock
  let schedule: SwarmBackupSchedule
  let events: string[]
  let node: { role: string; isHeld: boolean; hasMajority: boolean }

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'skep-swarm-backups-'))
    await writeFile(join(folder, 'passphrase'), 'word\n')
    flags = {
      'swarm-backup-schedule': '@hourly',
      'swarm-backup-dir': folder,
      'swarm-backup-keep': 2,
      'swarm-backup-passphrase-file': join(folder, 'passphrase'),
    }
    ;[clock, events, node] = [
      new ManualClock(Date.UTC(2030, 0, 1)),
      [],
      { role: 'manager', isHeld: false, hasMajority: true },
    ]
    const view = () => ({ list: () => [{ scheduleHold: { isHeld: node.isHeld } }] })
    const swarm = {
      get membership() {
        return { identity: { role: node.role, clusterId: 'abc' }, manager: { store: { view } } }
      },
    }
    schedule = new SwarmBackupSchedule({
      labels: swarmBackupLabels(flags),
      swarm: swarm as unknown as SwarmScheduleDeps['swarm'],
      backups: {
        backUp: (passphrase) => Readable.from([Buffer.from(`state under ${passphrase}`)]),
        verify: async (file) => {
          assert.equal(await text(file), 'state under word')
          const counts = { Services: 0, Networks: 0, Secrets: 0, Configs: 0, Nodes: 1 }
          const Time = new Date(clock.nowMs()).toISOString()
          return { ...counts, ClusterID: 'abc', Release: '', Time, Confirmed: node.hasMajority }
        },
      },
      entries: new MemoryKeyValue().bucket('schedule'),
      publishEvent: ({ result = '' }) => void events.push(result),
      clock,
      log: nullLogger,
    })
    await eventually('it has a schedule', () => schedule.status())
  })
  afterEach(async () => {
    await schedule[Symbol.asyncDispose]()
    await rm(folder, { recursive: true })
  })

  async function passAnHour(result: string): Promise<void> {
    events.length = 0
    clock.jump(hourMs)
    await clock.advance(0)
    await eventually(`a backup is ${result}`, () => events.includes(result))
  }
  const listBackups = async (): Promise<string[]> =>
    (await readdir(folder)).filter((name) => name !== 'passphrase').sort()

  it('keeps the last ones, also while the manager has no majority, and reports that', async () => {
    for (let hour = 0; hour < 3; hour++) await passAnHour('done')
    const kept = ['swarm-abc-20300101T020000Z.age', 'swarm-abc-20300101T030000Z.age']
    assert.deepEqual(await listBackups(), kept)
    assert.equal(swarmBackupFindings(schedule.status())[0]?.Level, 'ok')
    node.hasMajority = false
    await passAnHour('failed')
    assert.match(swarmBackupFindings(schedule.status())[0]?.Message ?? '', /has failed.*majority.* 03:00:00 UTC/)
    await passAnHour('overdue')
    assert.match(swarmBackupMetrics(schedule.status()), /_failed 1\n.*_overdue 1\n/s)
    assert.deepEqual(
      (await listBackups()).filter((name) => name.endsWith('.age')),
      kept,
    )
  })

  for (const [what, change] of [
    ['on a worker', { role: 'worker' }],
    ['while a restored swarm holds its schedules', { isHeld: true }],
  ] as const)
    it(`makes none ${what}`, async () => {
      Object.assign(node, change)
      clock.jump(hourMs)
      await clock.advance(0)
      await eventually('it has no schedule', () => schedule.status() === undefined)
      assert.deepEqual(await listBackups(), [])
    })

  it('removes no file of another swarm, of a user or from the future', () => {
    const named = (day: number, swarm = 'abc'): string => `swarm-${swarm}-2030010${day}T000000Z.age`
    const partial = `${named(2)}.part-0123456789abcdef`
    const names = [named(1), partial, named(3), named(4), named(9), named(1, 'aaa'), 'swarm-abc-1.age', 'notes']
    assert.deepEqual(listExpired(names, named(4), 2), [named(1), partial])
  })

  it('refuses incomplete and wrong settings', () => {
    for (const [over, message] of [
      [{ 'swarm-backup-schedule': '' }, /need swarm-backup-schedule/],
      [{ 'swarm-backup-schedule': 'often' }, /swarm-backup-schedule: invalid schedule/],
      [{ 'swarm-backup-dir': 'backups' }, /swarm-backup-dir, as an absolute path/],
      [{ 'swarm-backup-passphrase-file': '' }, /needs swarm-backup-passphrase-file/],
      [{ 'swarm-backup-keep': -1 }, /swarm-backup-keep must be/],
    ] as const)
      assert.throws(() => swarmBackupLabels({ ...flags, ...over }), message)
  })
})
