import { conflict, messageOf } from '#base/errors.js'
import type { Context } from '../../context.js'
import { objectsOf, removeObject, type StackObject } from '../remove.js'

/**
 * The objects that a deployment has made, to notice that the stack was removed meanwhile. `stack rm` goes on until it
 * finds nothing more, so if the first object is gone, nobody but the deployment itself removes what it made later.
 */
export class DeployedObjects {
  private first: Pick<StackObject, 'kind' | 'name'> | undefined
  private readonly made: StackObject[] = []
  private readonly done = new Set<string>()
  /** Whether the first object was ever listed: a stand-in for a daemon may remember nothing. */
  private seen = false

  constructor(
    private readonly context: Context,
    private readonly stack: string,
  ) {}

  /** Tells that this object of the stack is there, before it is used or changed. */
  async recordFound(kind: StackObject['kind'], name: string): Promise<void> {
    if (this.first) return
    this.first = { kind, name }
    this.seen = await this.isThere()
  }

  /** Records that an object is as the file wants it. */
  recordFinished(kind: StackObject['kind'], name: string): void {
    this.done.add(`${kind} ${name}`)
  }

  /** Records an object that this deployment created. */
  async recordCreated(kind: StackObject['kind'], name: string, id: string): Promise<void> {
    this.made.push({ kind, name, id })
    this.recordFinished(kind, name)
    await this.recordFound(kind, name)
  }

  /**
   * Throws `conflict` if the stack was removed since the deployment began, after removing what it made. `cause` is the
   * error that ended the deployment.
   */
  async check(cause?: unknown): Promise<void> {
    const misses = cause !== undefined && messageOf(cause).includes('not found')
    if (!this.first || !(this.seen || misses) || (await this.isThere(cause !== undefined))) return
    for (const object of this.made.reverse()) await removeObject(this.context, object)
    throw conflict(
      `the stack ${this.stack} was removed while it was deployed, so nothing of it is left: deploy it again if it should run`,
      cause,
    )
  }

  /** Reports which of the wanted objects (`service shop_web`) a failed deployment did and did not deploy. */
  report(wanted: readonly string[]): string {
    const left = wanted.filter((one) => !this.done.has(one))
    if (this.done.size === 0 || left.length === 0) return ''
    return `Done: ${[...this.done].join(', ')}\nNot done: ${left.join(', ')}\nDeploy the stack again to continue.\n`
  }

  /** Whether the first object exists. `unlessUnknown`: yes if the daemon does not answer. */
  private async isThere(unlessUnknown = false): Promise<boolean> {
    let there: StackObject[]
    try {
      there = await objectsOf(this.context.api, this.stack)
    } catch (thrown) {
      if (unlessUnknown) return true
      throw thrown
    }
    return there.some(({ kind, name }) => kind === this.first?.kind && name === this.first.name)
  }
}
