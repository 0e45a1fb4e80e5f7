import { strict as assert } from 'node:assert'
import { Readable } from 'node:stream'
import * as fc from 'fast-check'
import { rfc3339 } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { Queue } from '#base/queue.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { parseJsonLine } from '#dashboard/json-line.js'
import { cleanLine } from '#dashboard/log-text.js'
import { keptEntriesMax, LogBuffer } from '#dashboard/page/logs/log-buffer.js'
import { splitColors, splitMatches } from '#dashboard/page/logs/line-parts.js'
import { Backlog, backlogLinesMax, type LogEntry } from '#dashboard/server/logs/backlog.js'
import { splitContainerLog } from '#dashboard/server/logs/chunks.js'
import { lineBytesMax, LineJoiner, type LogLine } from '#dashboard/server/logs/line-joiner.js'
import type { OperationContext } from '#dashboard/server/operation.js'
import { logOperations, momentLines } from '#dashboard/server/operations/logs.js'
import type { LogMessage } from '#model/control.js'
import { FakeDaemon } from '#test/support/api/fake-backends.js'
import { QuickClock } from '#test/support/clocks/quick-clock.js'

const timeOf = (second: number): string => rfc3339(1_700_000_000_000 + second * 1000)
const lineAt = (second: number, text = String(second), origin = 'a'): LogLine => ({
  time: timeOf(second),
  origin,
  text,
  stream: 'stdout',
})
const textsOf = (entries: readonly LogEntry[]): unknown[] => entries.map((one) => ('text' in one ? one.text : one))
const fill = (backlog: Backlog, lines: readonly LogLine[]): Backlog => {
  for (const line of lines) backlog.add({ line, isMatch: true })
  return backlog
}

describe("the dashboard's log lines", () => {
  const chunkOf = (data: string | Buffer, stream: LogLine['stream'] = 'stdout') => ({
    time: timeOf(0),
    origin: 'a',
    stream,
    data: Buffer.from(data),
  })

  it('keep colours, and no other escape sequence or control character', () => {
    assert.equal(cleanLine('\x1b[1;31mred\x1b[m\r\r\n'), '\x1b[1;31mred\x1b[m')
    assert.equal(cleanLine('\x1b[2J\x1b[?25l\x1b(Ba\x1b]8;;http://a.test\x1b\\b\x1b]0;title\x07\x1b[3'), 'ab')
    assert.equal(cleanLine('10%\r20%\0\tend\x1b\x01'), '10%␍20%␀\tend␛␁')
  })

  it('are joined by stream, also within a character', () => {
    const joiner = new LineJoiner('')
    const euro = Buffer.from('€\n')
    assert.equal(joiner.add(chunkOf(euro.subarray(0, 1))), undefined)
    assert.equal(joiner.add(chunkOf(Buffer.from([0xff, 10]), 'stderr'))?.line.text, '\ufffd')
    assert.equal(joiner.add(chunkOf(euro.subarray(1)))?.line.text, '€')
  })

  it('are cut, but searched as a whole', () => {
    const joiner = new LineJoiner('Needle')
    joiner.add(chunkOf(`${'x'.repeat(1_000_000)}nee`))
    const { line, isMatch } = joiner.add(chunkOf('DLE\n')) ?? assert.fail()
    assert.deepEqual([line.text.length, line.cutBytes, isMatch], [lineBytesMax, 1_000_006 - lineBytesMax, true])
    assert.equal(joiner.add(chunkOf('hay\n'))?.isMatch, false)
  })

  it('are found by a field of JSON, as it is shown or as it was written', () => {
    const isFound = (search: string): boolean | undefined =>
      new LineJoiner(search).add(chunkOf('{"request":{"method":"GET"},"id":7}\n'))?.isMatch
    assert.deepEqual(['request.method=get', 'id=7', '"id":7', 'id=8'].map(isFound), [true, true, true, false])
  })

  it('are shown without their end after a while', () => {
    const joiner = new LineJoiner('')
    joiner.add(chunkOf('name? '))
    const rounds = [1, 2, 3].map(() => joiner.takeStalled(1).map(({ line }) => line.text))
    assert.deepEqual(rounds, [[], ['name? '], []])
  })

  it("are found in a terminal's log, wherever it is split", async () => {
    const log = Buffer.from(`${timeOf(1)} one\r\n${timeOf(2)} \n${timeOf(3)} three\n`)
    for (let at = 1; at < log.length; at++) {
      const output = Readable.from([log.subarray(0, at), log.subarray(at)].map((data) => ({ stream: 'stdout', data })))
      const joiner = new LineJoiner('')
      const lines: LogLine[] = []
      for await (const chunk of splitContainerLog(output, 'a')) {
        const joined = joiner.add(chunk)
        if (joined) lines.push(joined.line)
      }
      assert.deepEqual(lines, [lineAt(1, 'one'), lineAt(2, ''), lineAt(3, 'three')])
    }
  })

  it('are split into colours and matches', () => {
    const spans = splitColors('\x1b[1;31ma\x1b[0m<b>').map(({ text, color }) => `${text} ${color}`)
    assert.deepEqual(spans, ['a 187, 0, 0', '<b> null'])
    assert.equal(splitColors('\x1b[31ma\x1b[32mb'.repeat(500)).length, 1)
    assert.deepEqual(splitMatches('A.b axb a.B', 'a.b'), ['', 'A.b', ' axb ', 'a.B', ''])
  })

  it('are unfolded if they are JSON objects', () => {
    assert.deepEqual(parseJsonLine('{"level":40,"msg":"slow","req":{"path":"/","tags":[1]},"to":null}'), {
      level: 'warn',
      message: 'slow',
      fields: [
        ['req.path', '/'],
        ['req.tags', '[1]'],
        ['to', 'null'],
      ],
    })
    for (const text of ['{}', '{"a":', '[1]', 'text']) assert.equal(parseJsonLine(text), undefined)
  })
})

describe("the dashboard's backlog of lines", () => {
  it('counts the lines that it leaves out', () => {
    const lines = Array.from({ length: 10_000 }, (_, second) => lineAt(second))
    const { entries } = fill(new Backlog([]), lines).take()
    assert.deepEqual(entries, [
      { time: timeOf(0), leftOut: 10_000 - backlogLinesMax },
      ...lines.slice(-backlogLinesMax),
    ])
  })

  it('neither loses nor repeats a line, wherever runs end', async () => {
    const steps = fc.array(fc.tuple(fc.constantFrom('a', 'b'), fc.nat(1)), { maxLength: 30 })
    await fc.assert(
      fc.property(steps, fc.array(fc.nat(30)), (written, ends) => {
        let second = 0
        const lines = written.map(([origin, step], index) => lineAt((second += step), String(index), origin))
        const buffer = new LogBuffer()
        for (const end of [...ends, 30])
          buffer.add(fill(new Backlog(buffer.listPositions(() => true)), lines.slice(0, end)).take())
        assert.deepEqual(buffer.window.entries, lines)
      }),
    )
  })

  it('repeats no line after a tail that began among lines of one time', () => {
    const lines = ['a', 'b', 'c', 'd'].map((text) => lineAt(1, text))
    const { positions } = fill(new Backlog([]), lines.slice(2)).take()
    assert.deepEqual(textsOf(fill(new Backlog(positions), [...lines, lineAt(2)]).take().entries), ['2'])
  })

  it('says so if a run begins after the last known line', () => {
    const { positions } = fill(new Backlog([]), [lineAt(1)]).take()
    const { entries } = fill(new Backlog(positions), [lineAt(5), lineAt(6)]).take()
    assert.deepEqual(textsOf(entries), [{ time: timeOf(1), leftOut: 'unknown' }, '5', '6'])
  })

  it('is bounded on the page too', () => {
    const buffer = new LogBuffer()
    const entries = Array.from({ length: 1_000 }, (_, second) => lineAt(second))
    for (let round = 0; round < 20; round++) buffer.add({ entries, positions: [] })
    assert.deepEqual([buffer.window.entries.length, buffer.window.dropped], [keptEntriesMax, 20_000 - keptEntriesMax])
  })
})

describe("the dashboard's log operations", () => {
  const source = { services: [], tasks: ['a'] }
  let daemon: FakeDaemon
  let context: OperationContext

  /** The leader has a line for each of these seconds. */
  const serveLines = (seconds: readonly number[], failure?: Error): void => {
    daemon.deps.swarm.theControl.mergedLogs = async function* (_selector, { sinceMs = 0 }) {
      const messages = seconds.map(
        (second): LogMessage => ({
          serviceId: 's',
          taskId: 'a',
          nodeId: 'n',
          stream: 'stdout',
          data: Buffer.from(`${second}\n`),
          timestamp: timeOf(second),
          timestampMs: Date.parse(timeOf(second)),
        }),
      )
      const warnings = failure ? [failure.message] : []
      yield await Promise.resolve({ messages: messages.filter(({ timestampMs }) => timestampMs >= sinceMs), warnings })
      if (failure) throw failure
    }
  }

  beforeEach(async () => {
    daemon = await FakeDaemon.start()
    const api = new EngineApi(new Client({ host: daemon.host }))
    await api.swarm.init({})
    context = {
      api,
      environment: {},
      connectionFlags: [],
      removeStack: () => Promise.resolve(),
      clock: new QuickClock(),
      signal: new AbortController().signal,
    }
  })
  afterEach(() => daemon[Symbol.asyncDispose]())

  it('continue where the last run ended', async () => {
    const buffer = new LogBuffer()
    for (const seconds of [
      [1, 2],
      [1, 2, 3],
    ]) {
      serveLines(seconds)
      const query = { source, search: '', tail: 10, positions: buffer.listPositions(() => true) }
      for await (const batch of logOperations['logs.follow'].run(context, query, new Queue<never>(0))) buffer.add(batch)
    }
    assert.deepEqual(textsOf(buffer.window.entries), ['1', '2', '3'])
  })

  it('do not say that there are no lines while a slow node still reads them', async () => {
    const { theControl } = daemon.deps.swarm
    serveLines([1])
    const answer = theControl.mergedLogs.bind(theControl)
    const slowNode = new Queue<never>(0)
    theControl.mergedLogs = async function* (selector, options, signal) {
      yield { messages: [], warnings: [] }
      // The lines come only after the dashboard has begun to wonder.
      if (!options.follow) {
        slowNode.close()
        await new Promise((resolve) => signal.addEventListener('abort', resolve))
      }
      for await (const _ of slowNode);
      yield* answer(selector, options, signal)
    }
    const query = { source, search: '', tail: 10, positions: [] }
    const batches = logOperations['logs.follow'].run(context, query, new Queue<never>(0))
    for await (const { entries } of batches) return assert.deepEqual(textsOf(entries), ['1'])
    assert.fail('no batch')
  })

  it('look back until a moment has enough lines before it', async () => {
    const seconds = Array.from({ length: 1_000 }, (_, index) => index * 60)
    serveLines(seconds)
    const moment = await logOperations['logs.moment'].run(context, { source, search: '', at: timeOf(500 * 60) })
    assert.deepEqual(textsOf(moment.before), seconds.slice(500 - momentLines, 500).map(String))
    assert.deepEqual(textsOf(moment.after), seconds.slice(500, 501 + momentLines).map(String))
    assert.deepEqual([moment.hasEarlier, moment.laterAt], [true, timeOf((501 + momentLines) * 60)])
  })

  it('give a moment all lines of its time, so that paging goes on', async () => {
    serveLines([...Array<number>(500).fill(1), ...Array<number>(500).fill(2)])
    const { after, laterAt } = await logOperations['logs.moment'].run(context, { source, search: '', at: timeOf(1) })
    assert.deepEqual([after.length, laterAt], [500 + momentLines, timeOf(2)])
  })

  it('show a moment without the lines of a missing node, and refuse a bad time', async () => {
    serveLines([1], unavailable('node x is away'))
    const read = (at: string) => logOperations['logs.moment'].run(context, { source, search: '', at })
    const { before, warnings } = await read('2024-01-01T00:00:00+01:00')
    assert.deepEqual([textsOf(before), warnings], [['1'], ['node x is away']])
    await assert.rejects(read('noon'), /"noon" is not a time/)
  })
})
