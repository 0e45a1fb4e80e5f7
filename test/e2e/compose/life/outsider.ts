import { strict as assert } from 'node:assert'
import type { Access } from './access.js'
import type { Office } from './office.js'
import { PortJudge } from './port-judge.js'
import { checkRoutes } from './route-judge.js'
import type { Servers } from './servers.js'

/** Must reach exactly what the present files and the firewall both admit, and find no mark on the cable between the hosts. */
export class Outsider {
  readonly ports: PortJudge

  /** `listOthers` returns what the stacks beside the office open. */
  constructor(
    private readonly servers: Servers,
    private readonly office: Office | undefined,
    private readonly listOthers: () => Access[],
  ) {
    this.ports = new PortJudge(servers, () => this.access)
  }

  get access(): Access {
    const all = [...this.listOthers(), ...(this.office ? [this.office.access] : [])]
    return { ports: all.flatMap(({ ports }) => ports), routes: all.flatMap(({ routes }) => routes) }
  }

  /** Reports the faults of all three checks together. */
  async check(): Promise<void> {
    const { servers } = this
    await this.office?.readRowEverywhere()
    const results = await Promise.allSettled([this.ports.check(), checkRoutes(servers, this.access.routes)])
    const faults = results.flatMap((result) => (result.status === 'rejected' ? String(result.reason) : []))
    for (const [mark, frame] of servers.cable.takeMarks())
      faults.push(`the cable between the hosts shows "${mark}", in a frame that begins with ${frame}`)
    assert.ok(faults.length === 0, faults.join('\n'))
  }
}
