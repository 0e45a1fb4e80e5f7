import { strict as assert } from 'node:assert'
import { CableReader } from '../../lab/cable-reader.js'
import type { Lab } from '../../lab/lab.js'
import { converged, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'

const [password, row] = ['marked-password', 'marked-row']

/** The life tests trust this reader when it finds nothing. */
describe('the reader of the cable between hosts', function () {
  this.timeout(120_000)
  let lab: Lab
  let cable: CableReader

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1 })
    cable = await CableReader.start(lab, [password, row])
    const manager = lab.host(1)
    await manager.skep('network', 'create', '--driver=overlay', '--opt=encrypted=false', 'plain')
    const create = (name: string, script: string, ...flags: string[]): Promise<string> => {
      const common = ['--detach', '--no-resolve-image', '--network=plain', '--stop-signal=KILL', `--name=${name}`]
      return manager.skep('service', 'create', ...common, ...flags, 'busybox:latest', 'sh', '-c', script)
    }
    const serve = `mkdir /www; echo ${row} >/www/rows; exec httpd -f -p 80 -h /www`
    await create('db', serve, '--constraint=node.role==worker', '--publish=mode=host,published=8080,target=80')
    await create('app', 'sleep 1d', '--constraint=node.role==manager')
    for (const name of ['db', 'app']) await converged(manager, name, 1)
  })
  after(async () => {
    cable?.[Symbol.dispose]()
    await lab?.close()
  })

  it('ignores what a client outside exchanges with a host', async () => {
    const ask = () => lab.outside.http(`http://${lab.host(2).ipv4}:8080/rows?${password}`)
    assert.equal((await eventually('the database answers', ask)).body, `${row}\n`)
    assert.deepEqual([...cable.takeMarks().keys()], [])
  })

  it('finds the password and the row on a network that opts out of encryption', async () => {
    const query = `printf 'GET /rows?${password} HTTP/1.0\\r\\n\\r\\n' | nc -w 3 db 80`
    const ask = async (): Promise<boolean> =>
      (await lab.host(1).skep('service', 'exec', 'app', 'sh', '-c', query)).includes(row)
    await eventually('the application reads the row', ask)
    assert.deepEqual([...cable.takeMarks().keys()], [password, row])
  })
})
