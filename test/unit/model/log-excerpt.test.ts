import { strict as assert } from 'node:assert'
import { excerptLog, LogEnd } from '#model/monitoring/log-excerpt.js'

const shutdown = Array.from(
  { length: 200 },
  (_, step) => `{"s":"I",  "c":"STORAGE", "msg":"Shutting down","attr":{"step":${step},"error":"ShutdownInProgress"}}`,
)
const last = shutdown.slice(-10)

describe("the excerpt of a failed task's log", () => {
  it('ends with the error from before a long shutdown, in the usual formats', () => {
    for (const cause of [
      '{"t":{"$date":"2027-01-02T03:04:05Z"},"s":"F",  "c":"CONTROL", "msg":"Wrong mongod version"}',
      '2027-01-02 03:04:05.678 UTC [1] FATAL:  database files are incompatible with server',
      '2027-01-02T03:04:05Z 0 [ERROR] [MY-012930] [InnoDB] Plugin initialization aborted',
      '2027/01/02 03:04:05 [emerg] 1#1: host not found in upstream "app"',
      'time=2027-01-02T03:04:05Z level=error msg="cannot open the database"',
      '{"level":"fatal","msg":"no such table"}',
      '{"level":50,"time":1798859045678,"msg":"cannot open the database"}',
      '{"name":"shop","pid":1,"level":60,"msg":"no such table"}',
      '{"EventId":11,"LogLevel":"Error","Message":"Hosting failed to start"}',
      '{"@t":"2027-01-02T03:04:05Z","@mt":"Host terminated","@l":"Fatal"}',
      '{"message":"no such table","level":400,"level_name":"ERROR"}',
      '[2027-01-02 03:04:05] production.ERROR: No application encryption key',
      '2027-01-02T03:04:05Z FTL cannot open the database',
      'F0102 03:04:05.678901       1 main.go:12] no certificate',
      'panic: runtime error: index out of range',
      'django.db.utils.OperationalError: connection refused',
      'Caused by: java.net.ConnectException: Connection refused',
      '\x1b[31mERROR\x1b[0m cannot read the settings',
    ]) {
      const excerpt = excerptLog(['starting', cause, ...shutdown])
      assert.deepEqual([excerpt.slice(0, 10), excerpt.length, excerpt.at(-1)], [last, 12, cause])
    }
  })

  it('is only the last lines if nothing earlier has the level of an error', () => {
    assert.deepEqual(excerptLog(['0 errors found', 'error_log = on', 'GET /error 200', ...shutdown]), last)
    assert.deepEqual(excerptLog(['{"level":30}', '{"level":500}', 'cache level=50', ...shutdown]), last)
  })

  it('adds no lesser error to an exception at its end, and none that it shows already', () => {
    const exception = "ModuleNotFoundError: No module named 'typo'"
    assert.deepEqual(excerptLog(['ERROR no cache', exception, ...shutdown, exception]), [...last.slice(1), exception])
  })

  it('has the first and the last two of many errors, each of a bounded length', () => {
    const errors = [1, 2, 3, 4].map((number) => `FATAL ${number}`)
    const [first, second, third] = excerptLog([...errors, `FATAL ${'x'.repeat(9_000)}`, ...shutdown]).slice(-3)
    assert.deepEqual([first, second, third?.length], ['FATAL 1', 'FATAL 4', 500])
  })

  it('keeps the message at the end of a long earlier error', () => {
    const cause = `{"level":50,"req":"${'x'.repeat(3_000)}","msg":"cannot open the database"}`
    assert.match(
      excerptLog([cause, ...shutdown]).at(-1) ?? '',
      /^{"level":50,"req":"x+…x+","msg":"cannot open the database"}$/,
    )
  })

  it('keeps the start of each last line, however long the lines are', () => {
    const lines = Array.from({ length: 10 }, (_, at) => `{"msg":"cause ${at}","config":"${'ü'.repeat(20_000)}"}`)
    for (const bytesMax of [4096, 16_384]) {
      const excerpt = excerptLog(lines, bytesMax)
      assert.ok(Buffer.byteLength(excerpt.join('\n')) <= bytesMax)
      assert.deepEqual(
        excerpt.map((line) => line.replace(/ü+…$/, '')),
        lines.map((line) => line.slice(0, line.indexOf('ü'))),
      )
    }
  })

  it('shortens no line while all of them fit', () => {
    const lines = ['starting', 'x'.repeat(4_000)]
    assert.deepEqual(excerptLog(lines, 4096), lines)
  })

  it('is read from chunks that end within a character', () => {
    const end = new LogEnd()
    for (const byte of Buffer.from('für\r\nimmer\n\n')) end.add(Uint8Array.of(byte))
    assert.deepEqual(end.lines, ['für', 'immer'])
  })
})
