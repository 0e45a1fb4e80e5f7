import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { PassThrough } from 'node:stream'
import { BuildTrace } from '#api/build/trace.js'
import { plainLine } from '#base/plain-line.js'
import type { OutputStream } from '#cli/context.js'
import { BuildProgress } from '#cli/build/build-progress.js'
import { progressKind } from '#cli/build/display/choose-display.js'
import type { BuildDisplay } from '#cli/build/display/display.js'
import { PlainDisplay } from '#cli/build/display/plain-display.js'
import { decodeStatus, statusJson } from '#cli/build/display/solve-status.js'
import { TerminalDisplay } from '#cli/build/display/terminal-display.js'
import { textWidth } from '#cli/terminal-text.js'
import { excerptOf, DockerfileError } from '#model/builds/dockerfile-error.js'
import type { BuildMessage, StepEvent } from '#model/engine-api/build.js'
import { bufferedText } from '../../support/buffered-text.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'

/** A stream that keeps what is written. */
class Screen extends PassThrough {
  columns = 60
  rows = 12
  text(): string {
    return bufferedText(this)
  }
}

/** Ends the colours, clears lines, moves the cursor. */
const escape = '\u001b['

describe('the display of a build', () => {
  let clock: ManualClock
  let screen: Screen
  let trace: BuildTrace
  beforeEach(() => {
    clock = new ManualClock(1_700_000_000_000)
    screen = new Screen()
    trace = new BuildTrace(clock)
  })

  /** Shows a message as the daemon sends it. */
  const showStep = (
    display: BuildDisplay,
    lane: string,
    event: Omit<StepEvent, 'lane'>,
    message: BuildMessage = {},
  ): void => {
    for (const { aux } of trace.translate({ ...message, step: { lane, ...event } }))
      display.update(decodeStatus(Buffer.from(aux as string, 'base64')))
  }
  const output = (display: BuildDisplay, lane: string, stream: string): void =>
    showStep(display, lane, { output: 'stdout' }, { stream })

  it('is the format of buildx without a terminal', () => {
    const display = new PlainDisplay(screen as OutputStream, clock)
    showStep(display, 'a', { starts: '[1/2] FROM docker.io/library/busybox:latest' })
    showStep(display, 'a', { cached: true })
    showStep(display, 'a', { starts: '[2/2] RUN make' })
    clock.jump(1234)
    output(display, 'a', 'one\ntwo \u001b[2Jmore\u0007\n10%\r20%\n')
    showStep(display, 'b', { starts: '[b 1/1] COPY . .' })
    clock.jump(100)
    showStep(display, 'b', {}, { id: 'x', status: 'Downloading', progressDetail: { current: 5, total: 2_000_000 } })
    showStep(display, 'b', { ends: true })
    showStep(display, 'a', { ends: true, error: 'it failed' })
    display.end()
    assert.equal(
      screen.text(),
      `#1 [1/2] FROM docker.io/library/busybox:latest
#1 CACHED

#2 [2/2] RUN make
#2 1.234 one
#2 1.234 two more
#2 1.234 20%
#2 ...

#3 [b 1/1] COPY . .
#3 x 5B / 2.00MB
#3 DONE 0.1s

#2 [2/2] RUN make
#2 ERROR: it failed
------
 > [2/2] RUN make:
1.234 one
1.234 two more
1.234 20%
------
`,
    )
  })

  it('can leave out the steps that are cached, or end at once in silence', () => {
    const display = new PlainDisplay(screen as OutputStream, clock, true)
    showStep(display, 'a', { starts: 'FROM busybox' })
    showStep(display, 'a', { cached: true })
    showStep(display, 'a', { starts: 'COPY . .' })
    showStep(display, 'a', { starts: 'RUN make' })
    output(display, 'a', 'one\n')
    showStep(display, 'a', { starts: 'RUN sleep 1d' })
    clock.jump(1000)
    display.refresh()
    assert.equal(screen.text(), '#1 RUN make\n#1 0.000 one\n#1 DONE 0.0s\n\n#2 RUN sleep 1d\n')
  })

  it('prints every line of a burst of output', async () => {
    const display = new PlainDisplay(screen as OutputStream, clock)
    let printed = ''
    screen.on('data', (chunk: Buffer) => (printed += chunk.toString()))
    showStep(display, 'a', { starts: 'RUN yes' })
    for (let part = 0; part < 3; part++) output(display, 'a', 'y\n'.repeat(2500))
    display.end()
    screen.end()
    await once(screen, 'end')
    assert.equal(printed.match(/ y$/gm)?.length, 7500)
  })

  it('fits on a terminal of any size, and replaces itself', () => {
    const display = new TerminalDisplay(screen as OutputStream, clock, {})
    /** The lines of the last drawing, and how far the cursor moved up before. */
    const drawn = (): { up: number; lines: string[] } => {
      display.refresh()
      const frame = screen.text().split(`${escape}?25l`).at(-1) ?? ''
      const up = Number(/^\u001b\[(\d+)A/.exec(frame)?.[1] ?? 0)
      const text = frame.slice(frame.indexOf('\r') + 1, frame.indexOf(`${escape}J`))
      return { up, lines: text.split('\n').slice(0, -1).map(plainLine) }
    }
    for (let n = 1; n <= 20; n++) {
      showStep(display, 'a', { starts: `[a ${n}/20] RUN step` })
      clock.jump(100)
    }
    showStep(display, 'b', { starts: '[b 1/1] RUN 日本語 '.repeat(10) })
    output(display, 'b', `\u001b[H\u001b[2J\u001b]0;title\u0007${'語'.repeat(100)}\nlast\n`)
    const first = drawn()
    assert.equal(first.lines.length, screen.rows - 1)
    assert.equal(first.lines[0], '[+] Building 2.0s (19/21)')
    assert.ok(first.lines.some((line) => /^ => \[a 20\/20\] RUN step +0\.1s$/.test(line)))
    assert.ok(first.lines.includes(' => => # last'))
    for (const line of first.lines) assert.ok(textWidth(line) < screen.columns, line)
    screen.columns = 20
    const wrapped = first.lines.reduce((sum, line) => sum + Math.ceil(textWidth(line) / 20), 0)
    const narrow = drawn()
    assert.equal(narrow.up, wrapped)
    for (const line of narrow.lines) assert.ok(textWidth(line) < 20, line)
    showStep(display, 'a', { ends: true })
    showStep(display, 'b', { ends: true })
    screen.columns = 80
    display.end()
    const end = screen.text()
    assert.match(end, /Building 2\.0s \(21\/21\) FINISHED/)
    assert.match(end, /\[a {1,2}1\/20\] RUN step/)
    // Colours come only from the display, and not with NO_COLOR.
    assert.match(end, /\u001b\[34m/)
    const plain = new TerminalDisplay(screen as OutputStream, clock, { NO_COLOR: '1' })
    showStep(plain, 'c', { starts: 'x' })
    showStep(plain, 'c', { ends: true })
    plain.end()
    assert.doesNotMatch(screen.text(), /\u001b\[\d*m/)
  })

  it('returns the image, or the failure with the lines of the Dockerfile', async () => {
    const shown: string[] = []
    const display = { update: () => undefined, refresh: () => undefined, end: () => void shown.push('end') }
    let out: OutputStream | undefined = screen
    const follow = async (...lines: object[]): Promise<unknown> => {
      using progress = new BuildProgress(display, clock, out)
      return await progress.follow(
        (async function* () {
          yield* await Promise.resolve(lines)
        })(),
      )
    }
    assert.deepEqual(await follow({ id: 'moby.image.id', aux: { ID: 'sha256:1' } }), { id: 'sha256:1' })
    const source = { name: 'Dockerfile', text: 'FROM a\nRUN b \\\n  c\nCMD d\nCMD e\n' }
    const error = new DockerfileError('invalid', 'failed', { first: 2, last: 3 })
    error.source = source
    const excerpt = excerptOf(error)
    const rule = '-'.repeat(20)
    assert.equal(
      excerpt,
      `Dockerfile:2\n${rule}\n   1 |     FROM a\n   2 | >>> RUN b \\\n   3 | >>>   c\n   4 |     CMD d\n${rule}\n`,
    )
    assert.deepEqual(await follow({ error: 'failed', errorDetail: { code: 3, message: 'failed', excerpt } }), {
      id: '',
      failure: { code: 3, message: 'failed', excerpt },
    })
    // A daemon that knows only the classic format.
    await follow({ stream: 'Step 1/1 : FROM a\n' })
    assert.equal(screen.text(), 'Step 1/1 : FROM a\n')
    assert.deepEqual(shown, ['end', 'end', 'end'])
    out = undefined
    await follow({ stream: 'Step 1/1 : FROM a\n' })
    assert.equal(screen.text(), '')
  })

  it('has the JSON of buildx', () => {
    const [message] = trace.translate({ step: { lane: 'a', starts: 'x' } })
    const status = decodeStatus(Buffer.from(message?.aux as string, 'base64'))
    assert.deepEqual(JSON.parse(statusJson(status)), {
      vertexes: [{ digest: status.vertexes[0]?.digest, name: 'x', started: '2023-11-14T22:13:20.000Z' }],
    })
  })

  it('is chosen by --progress, then by BUILDKIT_PROGRESS', () => {
    assert.equal(progressKind('auto', false, {}), 'auto')
    assert.equal(progressKind('auto', false, { BUILDKIT_PROGRESS: 'plain' }), 'plain')
    assert.equal(progressKind('tty', false, { BUILDKIT_PROGRESS: 'plain' }), 'tty')
    assert.equal(progressKind('auto', true, { BUILDKIT_PROGRESS: 'plain' }), 'quiet')
    assert.throws(() => progressKind('plain', true, {}), /progress=plain and quiet cannot be used together/)
    assert.throws(() => progressKind('fancy', false, {}), /invalid progress type "fancy"/)
  })
})
