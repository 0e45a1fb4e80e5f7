import { strict as assert } from 'node:assert'
import { logBounds, measureQuietMs, selectExcess, type LogBounds, type RetainedLog } from '#agent/logs/retention.js'

const startMs = Date.parse('2026-01-01T00:00:00Z')

describe('which logs of removed tasks stay', () => {
  let logs: (RetainedLog & { minute: number })[]
  let bounds: LogBounds

  beforeEach(() => {
    logs = []
    bounds = { ...logBounds, serviceCount: 4 }
  })

  const add = (how: 'crash' | 'stop', minutes: number[], given: Partial<RetainedLog> = {}): void => {
    for (const minute of minutes) {
      const log = { serviceId: 'web', specVersion: 1, bytes: 10, minute, endedMs: startMs + minute * 60_000, ...given }
      logs.push({ ...log, ...(how === 'crash' && { quietMs: measureQuietMs(logs, log.serviceId, log.endedMs) }) })
      const excess = selectExcess(logs, bounds, { hasPassed: (atMs) => atMs <= log.endedMs })
      logs = logs.filter((one) => !excess.includes(one))
    }
  }
  const range = (first: number, last: number, step = 1): number[] =>
    Array.from({ length: (last - first) / step + 1 }, (_, at) => first + at * step)
  const keptOf = (id = 'web'): number[] => logs.filter(({ serviceId }) => serviceId === id).map(({ minute }) => minute)

  it('keeps the newest deployments', () => {
    add('stop', range(1, 9))
    assert.deepEqual(keptOf(), [6, 7, 8, 9])
  })

  for (const limit of [{ serviceCount: 4 }, { serviceBytes: 40 }, { nodeCount: 4 }, { nodeBytes: 40 }])
    it(`keeps the first crash of a loop, and what ran before it, within ${Object.keys(limit).join()}`, () => {
      bounds = { ...logBounds, ...limit }
      add('stop', [0])
      add('crash', range(1, 500))
      assert.deepEqual(keptOf(), [0, 1, 499, 500])
    })

  it('keeps the first crash of each loop and version', () => {
    add('crash', [...range(1, 50), ...range(80, 150)])
    add('crash', range(151, 200), { specVersion: 2 })
    assert.deepEqual(keptOf(), [1, 80, 151, 200])
  })

  it('keeps the first crash of a slow loop, and leaves room for later deployments', () => {
    add('crash', [1, ...range(1000, 7000, 60)])
    add('stop', range(8000, 8009))
    assert.deepEqual(keptOf(), [1, 1000, 8008, 8009])
  })

  it('finds the first crash among tasks that are removed newest first', () => {
    add('crash', [4, 3, 2, 1, ...range(5, 20)])
    assert.deepEqual(keptOf(), [1, 18, 19, 20])
  })

  for (const limit of [{ nodeCount: 6 }, { nodeBytes: 60 }])
    it(`takes from the largest service to stay within ${Object.keys(limit).join()}`, () => {
      bounds = { ...logBounds, ...limit }
      add('stop', [1, 2], { serviceId: 'db' })
      add('stop', range(3, 50))
      assert.deepEqual({ db: keptOf('db'), web: keptOf() }, { db: [1, 2], web: [47, 48, 49, 50] })
    })
})
