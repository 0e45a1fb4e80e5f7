import { strict as assert } from 'node:assert'
import { invalid } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { buildkit } from '#buildkit/gen/buildkit.js'
import { BuildHistory, type RecordedJob } from '#buildkit/history.js'
import { systemClock } from '#sys/system-clock.js'
import { MemoryKeyValue } from '../../support/cluster/memory-key-value.js'

const { BuildHistoryEvent } = buildkit.control
const { Type } = BuildHistoryEvent
const never = new AbortController().signal

describe('the history of builds', () => {
  const db = new MemoryKeyValue()
  const open = (): BuildHistory => new BuildHistory(db, systemClock, nullLogger)
  const describing = (ref: string) => ({ ref, frontend: '', attributes: {}, exports: [] })
  const newJob = (): RecordedJob => ({
    progress: {
      counts: { total: 3, completed: 3, cached: 1 },
      spans: [{ name: 'RUN x', startedMs: 1000, completedMs: 2500, cached: true }],
    },
    record: undefined,
    request: { frontend: 'dockerfile.v0', attributes: { target: 'x' } },
  })
  const list = async (history: BuildHistory, ref = ''): Promise<buildkit.control.BuildHistoryEvent[]> => {
    const found: buildkit.control.BuildHistoryEvent[] = []
    for await (const data of history.events({ ref, activeOnly: false, earlyExit: true }, never))
      found.push(BuildHistoryEvent.decode(data))
    return found
  }

  it('has the log, the statements and the end of each build, also after a restart', async () => {
    const history = open()
    const job = newJob()
    const data = Buffer.from('{"a":1}')
    const answer = await history.run(job, describing('one'), async () => {
      job.record?.(Buffer.from('first'))
      job.record?.(Buffer.from('second'))
      assert.deepEqual(
        (await list(history)).map(({ type }) => type),
        [Type.STARTED],
      )
      return { response: { digest: 'd' }, statements: [{ platform: 'linux/amd64', type: 'https://slsa.dev/x', data }] }
    })
    assert.deepEqual(answer, { digest: 'd' })
    const failing = history.run(newJob(), describing('two'), () => Promise.reject(invalid('no such file')))
    await assert.rejects(failing, /no such file/)

    const later = open()
    const [whole, failed] = await list(later)
    assert.deepEqual([whole?.type, whole?.record?.frontendAttrs], [Type.COMPLETE, { target: 'x' }])
    assert.deepEqual([whole?.record?.totalSteps, whole?.record?.cachedSteps], [3, 1])
    assert.match(failed?.record?.error?.message ?? '', /no such file/)
    assert.deepEqual((await later.log('one'))?.map(String), ['first', 'second'])
    const digest = whole?.record?.result?.attestations?.[0]?.digest ?? ''
    assert.deepEqual(Buffer.from(later.blob(digest) ?? []), data)
    const trace = Buffer.from(later.blob(failed?.record?.trace?.digest ?? '') ?? [])
    assert.equal(trace.length, failed?.record?.trace?.size)
    type Span = { Name: string; EndTime: string; Status: object } & Record<'SpanContext' | 'Parent', object>
    const [build, step] = String(trace)
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Span)
    assert.deepEqual(build?.Status, { Code: 'Error', Description: 'no such file' })
    assert.deepEqual([step?.Name, Date.parse(step?.EndTime ?? ''), step?.Parent], ['RUN x', 2500, build.SpanContext])

    await later.update('one', { pinned: false, remove: true })
    assert.deepEqual([(await list(later, 'one')).length, await later.log('one')], [0, undefined])
    await assert.rejects(later.update('one', { pinned: true, remove: false }), /failed to get ref one/)
  })

  it('keeps the latest builds and pinned ones, and tells of changes', async () => {
    const history = open()
    const build = (ref: string) =>
      history.run(newJob(), describing(ref), () => Promise.resolve({ response: {}, statements: [] }))
    await build('pinned')
    await history.update('pinned', { pinned: true, remove: false })
    const events = history.events({ ref: 'last', activeOnly: false, earlyExit: false }, never)
    const first = events.next()
    for (let n = 0; n < 55; n++) await build(`build-${n}`)
    await build('last')
    const { value } = await first
    assert.equal(BuildHistoryEvent.decode(value ?? new Uint8Array()).record?.ref, 'last')
    await events.return()
    const refs = (await list(history)).map(({ record }) => record?.ref)
    assert.equal(refs.length, 51)
    assert.ok(refs.includes('pinned') && !refs.includes('build-0'))
  })
})
