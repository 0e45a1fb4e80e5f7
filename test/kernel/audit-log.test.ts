import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { appendFileSync, cpSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { AuditSeries } from '#api/audit/backend.js'
import { nullLogger } from '#base/log.js'
import { AuditLog } from '#daemon/audit/audit-log.js'
import type { AuditEntry, AuditQuery } from '#model/access/audit-json.js'
import { ManualClock } from '../support/clocks/manual-clock.js'

function entryAt(second: number, fields: Partial<AuditEntry> = {}): AuditEntry {
  const time = new Date(second * 1000).toISOString()
  const subject = { Action: 'service rm', Object: 'shop_web', Stack: 'shop' }
  return {
    ID: String(second),
    Time: time,
    EndedAt: time,
    User: 'ci',
    From: 'socket',
    ...subject,
    Result: 'ok',
    ...fields,
  }
}

describe("a host's audit log", function () {
  this.timeout(60_000)
  let root: string
  let folder: string
  let clock: ManualClock
  let log: AuditLog

  const open = async (): Promise<void> => {
    log = await AuditLog.open({ folder, clock, log: nullLogger, segmentBytes: 4_096 })
  }
  const restart = (): Promise<void> => log[Symbol.asyncDispose]().then(open)

  async function read(query: AuditQuery = {}): Promise<Record<'entries' | 'missing' | 'rotated', string[]>> {
    const lines = []
    for await (const batch of log.read(query)) lines.push(...batch)
    return {
      entries: lines.flatMap((line) => ('Entry' in line ? `${line.Entry.ID} ${line.Entry.Result}` : [])),
      missing: lines.flatMap((line) => ('Missing' in line ? line.Missing : [])),
      rotated: lines.flatMap((line) => ('Rotated' in line ? line.Rotated : [])),
    }
  }

  function serve(from: number, to: number, series: AuditSeries = 'changes'): void {
    for (let second = from; second <= to; second++) {
      log.begin(entryAt(second, { Result: 'running' }))
      log.end(entryAt(second, series === 'changes' ? {} : { Result: 'refused', User: 'eve' }), series)
    }
  }

  beforeEach(async () => {
    root = mkdtempSync(join(tmpdir(), 'skep-audit-'))
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=4m', 'tmpfs', root])
    folder = join(root, 'audit')
    clock = new ManualClock()
    await open()
  })
  afterEach(async () => {
    await log[Symbol.asyncDispose]()
    execFileSync('umount', ['--lazy', root])
    rmSync(root, { recursive: true })
  })

  it('keeps entries over a restart, and selects them by time, user and stack', async () => {
    log.end(entryAt(1, { Stack: '' }), 'changes')
    log.end(entryAt(2, { User: 'ada' }), 'changes')
    await restart()
    log.end(entryAt(3, { Stack: 'pr-7' }), 'changes')
    assert.deepEqual(await read(), { entries: ['1 ok', '2 ok', '3 ok'], missing: [], rotated: [] })
    assert.deepEqual((await read({ sinceMs: 2_000, user: 'ci' })).entries, ['3 ok'])
    assert.deepEqual((await read({ stack: 'pr-*' })).entries, ['3 ok'])
    assert.deepEqual((await read({ stack: '*' })).entries, ['2 ok', '3 ok'])
  })

  it('records once that a crash has interrupted a request', async () => {
    log.begin(entryAt(1, { Result: 'running' }))
    log.begin(entryAt(2, { Result: 'running' }))
    assert.deepEqual((await read()).entries, ['1 running', '2 running'])
    cpSync(join(folder, 'running.jsonl'), join(root, 'journal'))
    log.end(entryAt(1), 'changes')
    await log[Symbol.asyncDispose]()
    cpSync(join(root, 'journal'), join(folder, 'running.jsonl'))
    await open()
    await restart()
    assert.deepEqual((await read()).entries, ['1 ok', '2 interrupted'])
  })

  it('keeps the changes in a flood of refusals', async () => {
    serve(1, 1)
    serve(2, 5_000, 'refusals')
    await restart()
    const { entries, missing, rotated } = await read({ user: 'ci' })
    assert.deepEqual([entries, missing], [['1 ok'], []])
    assert.match(rotated.join(), /^refusals before \S+ are no longer kept$/)
  })

  it('stays within its bounds, and says so only if the question reaches further back', async () => {
    serve(1, 5_000)
    const { entries, rotated } = await read()
    assert.deepEqual([entries[0], entries.at(-1)], ['1801 ok', '5000 ok'])
    assert.deepEqual(rotated, [`changes before ${entryAt(1_801).Time} are no longer kept`])
    assert.deepEqual((await read({ sinceMs: 2_000_000 })).rotated, [])
    assert.equal(readdirSync(folder).length, 33)
    assert.ok(statSync(join(folder, 'running.jsonl')).size < 4_096)
  })

  it('reports what a full disk has lost, also after a restart, and recovers without a request', async () => {
    serve(1, 1)
    await read()
    assert.throws(() => writeFileSync(join(root, 'filler'), Buffer.alloc(5_000_000)), /ENOSPC/)
    serve(2, 51)
    await restart()
    serve(52, 101)
    assert.match((await read()).missing.join(), /cannot be written: ENOSPC/)
    await clock.advance(10_000)
    await read()
    assert.match(log.problem ?? '', /ENOSPC/)
    rmSync(join(root, 'filler'))
    await clock.advance(10_000)
    assert.deepEqual(await read(), {
      entries: ['1 ok'],
      missing: [`100 entries from ${entryAt(2).Time} to ${entryAt(101).Time} could not be written`],
      rotated: [],
    })
    assert.deepEqual((await read({ sinceMs: 102_000 })).missing, [])
  })

  it('has a problem from its start on a read-only disk, and warns of the loss for a day', async () => {
    await log[Symbol.asyncDispose]()
    execFileSync('mount', ['-o', 'remount,ro', root])
    await open()
    assert.match(log.problem ?? '', /EROFS/)
    log.end(entryAt(clock.nowMs() / 1000), 'changes')
    await read()
    execFileSync('mount', ['-o', 'remount,rw', root])
    await restart()
    assert.equal(log.problem, undefined)
    assert.match(log.recentLoss ?? '', /1 entry of \S+ could not be written/)
    await clock.advance(25 * 3_600_000)
    assert.equal(log.recentLoss, undefined)
  })

  it('reports a torn line and a deleted file, and keeps the entries after them', async () => {
    serve(1, 101)
    await read()
    rmSync(join(folder, 'changes-000001.jsonl'))
    appendFileSync(join(folder, 'changes-000002.jsonl'), '{"ID":"10')
    await restart()
    serve(103, 103)
    const { entries, missing } = await read()
    assert.deepEqual(entries, ['101 ok', '103 ok'])
    assert.match(missing.join('\n'), /^a file cannot be read: .*000001.*\n.*000002.jsonl has damaged lines$/)
    assert.deepEqual((await read({ sinceMs: 104_000 })).missing, [])
  })
})
