import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { createServer, type ServerResponse } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Plugins } from '#engine/plugin-protocol/plugins.js'
import type { Clock } from '#base/clock.js'
import { systemClock } from '#sys/system-clock.js'

type Fields = Record<string, unknown>

/** A plugin as others write them: it listens on a socket in a directory of its own, where `plugins` finds it. */
export class PluginServer implements Disposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'skep-plugin-server-'))
  /** Every call so far, without the activation. */
  readonly calls: { method: string; body: Fields }[] = []
  readonly plugins: Plugins
  private readonly server

  /** `answer` returns the answer, or undefined if it wrote one itself. */
  constructor(
    interfaces: readonly string[],
    private readonly answer: (method: string, body: Fields, response: ServerResponse) => Fields | undefined,
    readonly name = 'guard',
    clock: Clock = systemClock,
  ) {
    mkdirSync(join(this.folder, 'sockets'))
    this.plugins = new Plugins(clock, { sockets: [join(this.folder, 'sockets')], specs: [] })
    this.server = createServer((request, response) => {
      const chunks: Buffer[] = []
      request.on('data', (chunk: Buffer) => chunks.push(chunk))
      request.on('end', () => {
        const method = (request.url ?? '').slice(1)
        const body = JSON.parse(Buffer.concat(chunks).toString() || '{}') as Fields
        if (method === 'Plugin.Activate') {
          response.end(JSON.stringify({ Implements: interfaces }))
          return
        }
        this.calls.push({ method, body })
        const answer = this.answer(method, body, response)
        if (answer) response.end(JSON.stringify(answer))
      })
    })
  }

  listen(): Promise<void> {
    return new Promise((resolve) => this.server.listen(join(this.folder, `sockets/${this.name}.sock`), resolve))
  }

  [Symbol.dispose](): void {
    this.server.close()
    this.server.closeAllConnections()
    rmSync(this.folder, { recursive: true, force: true })
  }
}
