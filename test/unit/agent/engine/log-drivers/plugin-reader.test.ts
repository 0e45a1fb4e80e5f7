import { strict as assert } from 'node:assert'
import type { ServerResponse } from 'node:http'
import { buffer } from 'node:stream/consumers'
import protobuf from 'protobufjs/minimal.js'
import { readPluginLog, readsLogs, type PluginLogRequest } from '#engine/log-drivers/plugin-reader.js'
import { eventually } from '#test/support/eventually.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { PluginServer } from '#test/support/engine/plugin-server.js'

/** Docker's `LogEntry` after its length, at 2026-11-22T01:02:03.123456789Z. */
function entry(source: string, line: string): Buffer {
  const time = 1795309323123456789n
  const writer = protobuf.Writer.create().uint32(10).string(source)
  writer.uint32(16).int64({ low: Number(time & 0xffff_ffffn), high: Number(time >> 32n) } as never)
  const bytes = writer.uint32(26).string(line).finish()
  return Buffer.concat([Buffer.of(0, 0, 0, bytes.length), bytes])
}

describe('a log that is read back from its plugin', () => {
  const time = '2026-11-22T01:02:03.123456789+00:00'
  let clock: ManualClock
  let plugin: PluginServer
  let answer: (response: ServerResponse) => void
  beforeEach(async () => {
    clock = new ManualClock()
    plugin = new PluginServer(['LogDriver'], (_method, _body, response) => {
      answer(response)
      return undefined
    })
    await plugin.listen()
  })
  afterEach(() => plugin[Symbol.dispose]())

  const client = async () => (await plugin.plugins.find('guard', 'LogDriver')).client
  async function read(request: Partial<PluginLogRequest> = {}): Promise<string> {
    const { signal } = new AbortController()
    return (
      await buffer(readPluginLog(await client(), { info: { ContainerID: 'c' }, ...request }, clock, signal))
    ).toString()
  }

  it('is asked for only if the plugin says that it can', async () => {
    answer = (response) => response.end('{"Cap":{"ReadLogs":true}}')
    assert.equal(await readsLogs(await client()), true)
    answer = (response) => response.writeHead(404).end()
    assert.equal(await readsLogs(await client()), false)
  })

  it('has whole lines and parts of lines, of the requested time', async () => {
    answer = (response) =>
      response.end(Buffer.concat([entry('stdout', 'a\nb\n'), entry('stderr', 'c'), entry('stderr', 'd\n')]))
    const lines = ['stdout F a', 'stdout F b', 'stderr P c', 'stderr F d']
    assert.equal(await read({ tail: 3, sinceMs: 1000 }), lines.map((line) => `${time} ${line}\n`).join(''))
    const { Info, Config } = plugin.calls[0]!.body as { Info: unknown; Config: Record<string, string> }
    assert.deepEqual(Info, { ContainerID: 'c' })
    assert.deepEqual(
      { ...Config, Since: Date.parse(Config['Since'] ?? '') },
      { Since: 1000, Until: '0001-01-01T00:00:00Z', Tail: 3, Follow: false },
    )
  })

  it('fails with the reason if the plugin refuses, sends nonsense or is silent', async () => {
    answer = (response) => response.writeHead(500).end('logger does not exist')
    await assert.rejects(read(), /plugin guard answered 500: logger does not exist/)
    for (const nonsense of [Buffer.from('{"Err":""}'), entry('stdout', 'cut').subarray(0, 9)]) {
      answer = (response) => response.end(nonsense)
      await assert.rejects(read(), /plugin guard answered .* with something that is not a log/)
    }
    answer = () => void clock.advance(30_000)
    await assert.rejects(read(), /plugin guard sent nothing of the log for 30 seconds/)
  })

  it('is followed through any silence, until the container has ended', async () => {
    let end = (): void => undefined
    let text: string | undefined
    answer = (response) => void clock.advance(3_600_000).then(() => response.write(entry('stdout', 'late\n')))
    const followUntil = new Promise<void>((resolve) => (end = resolve))
    const { signal } = new AbortController()
    const lines = readPluginLog(await client(), { info: {}, followUntil }, clock, signal)
    assert.equal(String((await lines.next()).value), `${time} stdout F late\n`)
    end()
    void buffer(lines).then((rest) => (text = rest.toString()))
    await eventually('it ends', () => clock.advance(1_000).then(() => text === ''))
  })
})
