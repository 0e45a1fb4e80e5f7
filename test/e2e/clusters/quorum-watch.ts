import type { Lab } from '../../lab/lab.js'
import { isRunning, listContainers, listensOn, type RunningContainer } from '../../support/clusters/containers.js'
import type { Quorum } from '../../support/clusters/program.js'

/** What happened to the members of one quorum. */
export class QuorumRecord {
  /** The members that have listened on their port, and still run. */
  present: RunningContainer[] = []
  /** The members that have ended, in that order. */
  ended: string[] = []
  /** Each end of a member that left fewer than two. */
  breaches: string[] = []

  constructor(readonly quorum: Quorum) {}

  get isComplete(): boolean {
    return this.present.length === this.quorum.members.length
  }

  clear(): void {
    this.ended = []
    this.breaches = []
  }

  update(listAll: () => RunningContainer[]): void {
    const { members, port } = this.quorum
    const ended = this.present.filter((member) => !isRunning(member))
    this.present = this.present.filter((member) => !ended.includes(member))
    if (!this.isComplete) {
      const isNew = ({ pid }: RunningContainer): boolean => !this.present.some((member) => member.pid === pid)
      this.present.push(
        ...listAll().filter((one) => members.includes(one.hostname) && isNew(one) && listensOn(one, port)),
      )
    }
    for (const { hostname } of ended) {
      this.ended.push(hostname)
      const left = this.present.map((member) => member.hostname)
      if (left.length < 2)
        this.breaches.push(`${hostname} ended at ${new Date().toISOString()} and left [${left.join()}]`)
    }
  }
}

/** Keeps the records current. It looks at processes, so a member that is only slow never seems to be away. */
export function watchQuorums(lab: Lab, records: readonly QuorumRecord[]): Disposable {
  const update = (): void => {
    let containers: RunningContainer[] | undefined
    for (const record of records) record.update(() => (containers ??= listContainers(lab)))
  }
  update()
  const timer = setInterval(update, 200)
  return { [Symbol.dispose]: () => clearInterval(timer) }
}
