import { strict as assert } from 'node:assert'
import { setTimeout as pause } from 'node:timers/promises'
import type { Lab } from '../../../lab/lab.js'
import { eventually, stretchByLoad } from '../../../support/eventually.js'
import type { Project } from './projects.js'

const writeEveryMs = 500
const waiting = { timeoutMs: 120_000, everyMs: 1_000 }

/** A project as a client outside its host sees it. */
export class Site {
  private readonly acknowledged: string[] = []
  private nextRow = 1

  constructor(
    private readonly lab: Lab,
    readonly project: Project,
  ) {}

  /** Keeps writing rows during the work. Afterwards the site must take another, and have all of them in every store. */
  async writeDuring(work: Promise<unknown>): Promise<void> {
    const ended = work.then(
      () => true,
      () => true,
    )
    do await this.addRow().catch(() => undefined)
    while (!(await Promise.race([ended, pause(writeEveryMs, false)])))
    await work
    await this.checkRows()
  }

  async checkRows(): Promise<void> {
    const { name, stores } = this.project
    await eventually(`${name} stores a row`, () => this.addRow(), waiting)
    const lists = (await this.ask('')).split('\n')
    for (const [at, store] of stores.entries()) {
      const present = new Set(lists[at]?.split(' '))
      const lost = this.acknowledged.filter((row) => !present.has(row))
      assert.deepEqual(lost, [], `${name} has lost rows ${store}: ${lists[at]}`)
    }
  }

  private async addRow(): Promise<true> {
    const row = String(this.nextRow++)
    const answer = await this.ask(`?${row}`)
    if (answer !== 'stored') throw new Error(answer)
    this.acknowledged.push(row)
    return true
  }

  /** A connection to a container that has lost its network stays silent for ever. */
  private ask(query: string): Promise<string> {
    const url = `http://${this.lab.host(1).ipv4}:${this.project.site}/cgi-bin/rows${query}`
    return this.lab.outside.runOk('curl', ['-sS', '--max-time', String(stretchByLoad(5)), url])
  }
}
