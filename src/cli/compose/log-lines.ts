import { StringDecoder } from 'node:string_decoder'
import type { LogsQuery } from '#client/containers.js'
import type { Context, OutputStream } from '../context.js'

const colors = ['36', '33', '32', '35', '34', '36;1', '33;1', '32;1', '35;1', '34;1']

/** The name of lines that `watch` writes. */
export const watchName = '#watch'

export interface LogStyle {
  color: boolean
  prefix: boolean
}

/** Writes the output of several containers line by line, each with its name before it. */
export class LogLines {
  private width = 0
  private readonly colorOf = new Map<string, string>()

  constructor(
    private readonly context: Context,
    private readonly style: LogStyle,
  ) {}

  /** Names are aligned by the longest so far. */
  add(name: string): void {
    if (this.colorOf.has(name)) return
    this.colorOf.set(name, colors[this.colorOf.size % colors.length] as string)
    this.width = Math.max(this.width, name.length)
  }

  /**
   * Writes the log of a container until it ends. With `written`, lines that are not later than that time are left out,
   * and it becomes the time of the last line: the logs of two runs may overlap.
   */
  async follow(
    container: { id: string; name: string },
    query: LogsQuery,
    signal?: AbortSignal,
    written?: { until: string },
  ): Promise<void> {
    const { api, stdout, stderr } = this.context
    const tty = (await api.containers.inspect(container.id)).Config?.Tty ?? false
    const streams = { stdout: new Lines(), stderr: new Lines() }
    const outputs = { stdout, stderr }
    const before = written?.until ?? ''
    const write = (lines: readonly string[], out: OutputStream): void => {
      for (const line of lines) {
        const [time = ''] = written ? line.split(' ', 1) : []
        if (written) {
          if (time <= before) continue
          written.until = time
        }
        const text = written && query.timestamps !== true ? line.slice(time.length + 1) : line
        out.write(`${this.prefixOf(container.name)}${text}\n`)
      }
    }
    const asked = { stdout: true, stderr: true, ...query, ...(written && { timestamps: true }) }
    try {
      const output = await api.containers.logs(container.id, tty, asked, signal)
      for await (const { stream, data } of output) write(streams[stream].take(data), outputs[stream])
    } catch (thrown) {
      if (signal?.aborted !== true) throw thrown
    }
    for (const stream of ['stdout', 'stderr'] as const) write(streams[stream].flush(), outputs[stream])
  }

  /** A line of this program's own, about a container. */
  writeNotice(name: string, text: string): void {
    this.context.stdout.write(`${this.colorize(name, `${name} ${text}`)}\n`)
  }

  /** Lines of something that happens in a container, or of `watch`. */
  write(name: string, text: string): void {
    for (const line of text.replace(/\n$/, '').split('\n')) this.context.stdout.write(`${this.prefixOf(name)}${line}\n`)
  }

  prefixOf(name: string): string {
    if (!this.style.prefix) return ''
    const text = name === watchName ? `${' '.repeat(this.width + 1)} ⦿ ` : `${name.padEnd(this.width + 1)} | `
    return this.colorize(name, text)
  }

  private colorize(name: string, text: string): string {
    return this.style.color ? `\x1b[${this.colorOf.get(name) ?? '0'}m${text}\x1b[0m` : text
  }
}

/** Splits output into lines. A line may come in chunks. */
class Lines {
  private readonly decoder = new StringDecoder('utf8')
  private chunks: string[] = []

  take(data: Buffer): string[] {
    const lines = this.decoder.write(data).split('\n')
    const last = lines.pop() ?? ''
    if (lines.length > 0) {
      lines[0] = `${this.chunks.join('')}${lines[0] ?? ''}`
      this.chunks = []
    }
    if (last !== '') this.chunks.push(last)
    return lines.map((line) => line.replace(/\r$/, ''))
  }

  flush(): string[] {
    const line = this.chunks.join('') + this.decoder.end()
    this.chunks = []
    return line === '' ? [] : [line]
  }
}
