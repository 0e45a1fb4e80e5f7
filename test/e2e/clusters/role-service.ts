import { strict as assert } from 'node:assert'
import type { Lab } from '../../lab/lab.js'
import { running } from '../../lab/swarm.js'
import { settling } from '../../support/clusters/stacks.js'
import { eventually } from '../../support/eventually.js'
import { ask } from '../networks/network-support.js'

/** Each start makes the first slot the primary, and the others replicas. */
const program = `mkdir -p /www; cd /www; hostname > index.html; rm -f primary; touch replica alive
[ $(hostname) != db-1 ] || touch primary; httpd -h /www; exec sleep 1d`

/** The cluster `db` of three web servers. Their files `primary`, `replica` and `alive` answer the three checks. */
export class RoleService {
  private constructor(private readonly lab: Lab) {}

  static async create(lab: Lab): Promise<RoleService> {
    const service = new RoleService(lab)
    await service.skep(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', 'db', '--replicas', '3', '--cluster', 'true'],
      ...['--hostname', 'db-{{.Task.Slot}}', '--stop-signal', 'KILL', '-p', '8080:80'],
      ...['--update-monitor', '1s', '--rollback-monitor', '1s'],
      ...['--health-cmd', 'test -e /www/alive', '--health-interval', '1s', '--health-retries', '1000000'],
      ...['--traffic-check', 'http=80/primary,primary=true,timeout=20s,replica-http=80/replica'],
      ...['busybox:latest', 'sh', '-c', program],
    )
    return service
  }

  skep(...words: string[]): Promise<string> {
    return this.lab.host(1).skep(...words)
  }

  async exec(slot: number, line: string): Promise<void> {
    await this.skep('exec', `db.${slot}`, 'sh', '-c', line)
  }

  /** The host name of the member that a client from outside reaches. */
  askClient(): Promise<string> {
    return ask(this.lab.outside.netns, this.lab.host(1).ipv4, 8080, '/', 30_000)
  }

  async listTaskIds(): Promise<string[]> {
    return (await running(this.lab.host(1), 'db')).map(({ ID }) => ID).sort()
  }

  /** Waits until `service ps` has these names, notes and errors. */
  async shows(...expected: string[]): Promise<void> {
    const check = async (): Promise<boolean> => {
      const table = await this.skep('service', 'ps', '--format', '{{.Name}} {{.CurrentState}} {{.Error}}', 'db')
      assert.deepEqual(
        table.split('\n').map((line) => line.replace(/Running .* ago /, '').trim()),
        expected,
      )
      return true
    }
    await eventually('the members of db are shown', check, { ...settling, everyMs: 500 })
  }
}
