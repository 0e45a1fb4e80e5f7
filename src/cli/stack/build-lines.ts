import { Writable } from 'node:stream'
import type { Context, OutputStream } from '../context.js'
import { ProgressLines } from '../progress/lines.js'

/** At most this many lines of a failed build are shown afterwards. */
const keptLinesMax = 100

export interface BuildOutput {
  /** Takes the plain output of `skep build`. */
  stream: OutputStream
  complete: () => void
  fail: (isCancelled: boolean) => void
}

/**
 * The output of builds that run at the same time. On a terminal each has one line, and elsewhere each line names its
 * build. What was hidden of a build is shown if it fails, and its warnings in any case, unless it is quiet.
 */
export class BuildLines {
  private readonly lines: ProgressLines
  private readonly showsAll: boolean
  /** Absent unless the lines would overwrite the warnings. */
  private readonly warnings: string[] | undefined

  constructor(
    private readonly context: Pick<Context, 'stdout' | 'stderr'>,
    quiet: boolean,
  ) {
    this.lines = new ProgressLines(quiet ? undefined : context.stdout)
    this.showsAll = !quiet && !context.stdout.isTTY
    this.warnings = quiet || this.showsAll ? undefined : []
  }

  /** Call it when the builds have ended. */
  printWarnings(): void {
    this.context.stderr.write(this.warnings?.splice(0).join('') ?? '')
  }

  open(name: string): BuildOutput {
    const show = (text: string): void => this.lines.show({ id: `build ${name}`, text })
    let kept: string[] = []
    const stream = new Writable({
      decodeStrings: false,
      write(chunk: Buffer | string, _encoding, done) {
        const added = String(chunk).split('\n').filter(Boolean)
        kept = [...kept, ...added].slice(-keptLinesMax)
        for (const line of added) show(line)
        done()
      },
    })
    show('starting')
    const { warnings } = this
    return {
      stream: Object.assign(stream, warnings && { warnings: { write: (text: string) => warnings.push(text) } }),
      complete: () => show('done'),
      fail: (isCancelled) => {
        show(isCancelled ? 'cancelled' : 'failed')
        if (isCancelled) return
        this.lines.end()
        this.printWarnings()
        if (!this.showsAll) this.context.stderr.write(kept.map((line) => `${line}\n`).join(''))
      },
    }
  }
}
