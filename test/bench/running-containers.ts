import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import type { MeasuredEngine } from './measured-engine.js'

/** The images of the containers that run on some hosts, by their events. Polling would measure its own cost. */
export class RunningContainers implements Disposable {
  private readonly images = new Map<string, string>()
  private readonly stop = new AbortController()
  private onChange = (): void => undefined

  /** Knows only the containers that start from now on. */
  static async watch(engines: readonly MeasuredEngine[]): Promise<RunningContainers> {
    const running = new RunningContainers()
    for (const engine of engines) await running.follow(engine)
    return running
  }

  /** Resolves when `count` containers run, all with this image. */
  whenAllRun(count: number, image: string): Promise<void> {
    return new Promise((resolve) => {
      this.onChange = () => {
        if (this.images.size === count && [...this.images.values()].every((one) => one === image)) resolve()
      }
      this.onChange()
    })
  }

  [Symbol.dispose](): void {
    this.stop.abort()
  }

  private async follow({ host }: MeasuredEngine): Promise<void> {
    const { system } = new EngineApi(new Client({ host: `unix://${host.socketPath}` }))
    const events = await system.events({ filters: { type: ['container'], event: ['start', 'die'] } }, this.stop.signal)
    const read = async (): Promise<void> => {
      for await (const { Action, Actor: { ID: id = '', Attributes } = {} } of events) {
        if (Action === 'die') this.images.delete(id)
        else this.images.set(id, Attributes?.['image']?.split('@')[0] ?? '')
        this.onChange()
      }
    }
    // A stream that breaks shows as a deployment that never ends.
    read().catch(() => undefined)
  }
}
