import { strict as assert } from 'node:assert'
import { createLogger, type LogFormat } from '#sys/logger.js'

const lines = (format?: LogFormat): string => {
  let text = ''
  const log = createLogger('info', { write: (line) => void (text += line) }, format)
  log.child({ part: 'api' }).warn('it is "late"', { err: new Error('no answer'), tries: 3, path: '/a b' })
  log.debug('nothing')
  return text
}

describe('the log', () => {
  it('has each key once in a line, with the innermost value', () => {
    let text = ''
    const log = createLogger('info', { write: (line) => void (text += line) })
    log.child({ part: 'swarm', node: 'a' }).child({ part: 'raft' }).info('elected', { node: 'b' })
    assert.match(text, /^\{"level":"info","time":"[^"]+","part":"raft","node":"b","msg":"elected"\}\n$/)
  })

  it('is written as text that parsers of Docker’s log read', () => {
    assert.match(
      lines('text'),
      /^time="\d{4}-[^"]+Z" level=warning msg="it is \\"late\\"" part=api error="no answer" tries=3 path="\/a b"\n$/,
    )
  })

  it('is JSON otherwise', () => {
    const { level, msg, tries } = JSON.parse(lines()) as Record<string, unknown>
    assert.deepEqual([level, msg, tries], ['warn', 'it is "late"', 3])
  })
})
