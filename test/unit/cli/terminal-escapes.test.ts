import { strict as assert } from 'node:assert'
import { FakeDaemon, type Answers } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

const text = 'a\x1b[2Jb'
const labels = { note: text }
const answers: Answers = {
  'GET /containers/json': [{ Id: 'c', Command: `${text}\n"\u009b`, Labels: labels }],
  'GET /containers/c/top': { Titles: ['CMD'], Processes: [[text]] },
  'GET /containers/c/changes': [{ Kind: 1, Path: text }],
  'GET /images/i/history': [{ Id: 'i', CreatedBy: text }],
  'GET /images/search': [{ name: 'i', description: text }],
  'GET /events': { Type: 'container', Action: 'start', time: 1, Actor: { Attributes: labels } },
  'GET /tasks': [{ ID: 't', Status: { Err: text } }],
  'GET /networks': [],
  'GET /services': [{ ID: 's' }],
  'GET /services/s': { ID: 's', Spec: { Labels: labels } },
  'GET /nodes/n': { ID: 'n', Spec: { Labels: labels } },
  'GET /secrets/s': { ID: 's', Spec: { Labels: labels } },
  'POST /containers/c/pause': new Error(text),
  'POST /images/create': { status: text },
}

async function run(line: string | string[]): Promise<string> {
  await using daemon = await FakeDaemon.start(answers)
  const { stdout, stderr } = await runLine(line, { host: daemon.host })
  return stdout + stderr
}

describe('control characters in texts from the daemon', () => {
  for (const line of [
    'ps --no-trunc',
    'ps --format "table {{.Labels}}"',
    'top c',
    'diff c',
    'history i',
    'search i',
    'events',
    'stack ps --no-resolve st',
    'service inspect --pretty s',
    'node inspect --pretty n',
    'secret inspect --pretty s',
    'pause c',
    'pull i',
  ])
    it(`are shown as escapes by ${line}`, async () => {
      const output = await run(line)
      assert.ok(output.includes('a\\x1b[2Jb') && !output.includes('\x1b'), JSON.stringify(output))
    })

  it('are quoted in a command as Docker does', async () => {
    assert.equal(await run('ps --format {{.Command}}'), `${String.raw`"a\x1b[2Jb\n\"\u009b"`}\n`)
  })

  it('reach programs unchanged, and the colours of a table format stay', async () => {
    assert.equal(await run(['ps', '--format', '{{.Label "note"}}']), `${text}\n`)
    assert.equal(await run(['ps', '--format', 'table \x1b[1m{{.Label "note"}}']), '\x1b[1mnote\n\x1b[1ma\\x1b[2Jb\n')
  })
})
