import { strict as assert } from 'node:assert'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { powerCut } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { partition } from '../../lab/partition.js'
import { converged, printLogs, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { askProxy, createRoutedService } from '../../support/http/http-lab.js'
import { ask } from './network-support.js'

/** The site `near` runs on h2, and `far` on h3. Each test goes on where the one before has ended. */
describe('the visitors of a host without a manager', function () {
  this.timeout(400_000)
  this.bail(true)
  let lab: Lab
  let host: LabHost
  const ports = { near: 8080, far: 8081 }

  /** What a visitor gets at the route and at the published port of each site. */
  async function visit(): Promise<string> {
    const results = Object.entries(ports).map(async ([name, port]) => {
      const route = await askProxy(lab, host, `https://${name}.test/`, { curlArgs: ['--max-time', '5'] }).then(
        ({ status }) => String(status),
        // The exit code of curl(1).
        (thrown: Error) => (thrown.message.includes('exit code 7\n') ? 'refused' : 'silent'),
      )
      const page = await ask(lab.outside.netns, host.ipv4, port, '/', 3_000)
      return `${name} ${route} ${page.startsWith('version') ? 'page' : page.includes('ECONNREFUSED') ? 'refused' : 'silent'}`
    })
    return (await Promise.all(results)).join(', ')
  }
  const waitFor = (expected: string): Promise<unknown> =>
    eventually(expected, () => visit().then((seen) => assert.equal(seen, expected) ?? true), { timeoutMs: 40_000 })
  const readLog = (): string[] => readFileSync(host.logPath, 'utf8').split('\n')
  const allWell = 'near 200 page, far 200 page'

  before(async () => {
    lab = await startSwarm({ hosts: 3, managers: 1, heartbeat: '2s' })
    host = lab.host(2)
    for (const [name, port] of Object.entries(ports)) {
      const place = ['--constraint', `node.hostname==${name === 'near' ? 'h2' : 'h3'}`]
      await createRoutedService(lab.host(1), name, `${name}.test=80`, ...place, '-p', `${port}:80`, 'web:1')
      await converged(lab.host(1), name, 1, 60_000)
    }
    await waitFor(allWell)
    await eventually('it has noted its tables', () => existsSync(join(host.execRoot, 'has-tables.json')))
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })
  after(() => lab?.close())

  it('get all sites, also from a host whose daemon is frozen', async () => {
    const farId = (await lab.host(3).skep('info', '--format', '{{.Swarm.NodeID}}')).trim()
    // A node that has never answered does not count as lost.
    const isFarNode = (line: string): boolean =>
      line.includes(farId) && line.includes('a node answers on the data path')
    await eventually('it has heard from the far node', () => readLog().some(isFarNode))
    await powerCut(lab, lab.host(1))
    lab.host(3).freeze()
    try {
      const isProbe = (line: string): boolean =>
        line.includes(`"${lab.host(3).ipv4}"`) && line.includes('probed the host')
      const seen = new Set<string>()
      // By the second probe, the result of the first is in force.
      const hasJudged = async (): Promise<boolean> => {
        const isLast = readLog().filter(isProbe).length >= 2
        seen.add(await visit())
        return isLast
      }
      await eventually('it has judged the frozen host', hasJudged, { timeoutMs: 90_000, everyMs: 500 })
      assert.deepEqual([...seen], [allWell])
    } finally {
      lab.host(3).thaw()
    }
  })

  it('are refused only what it does not reach, for as long as that lasts', async () => {
    {
      using _cut = partition(host, [lab.host(3)])
      await waitFor('near 200 page, far 503 refused')
    }
    await waitFor(allWell)
  })

  it('get the sites of other hosts after its boot', async () => {
    await powerCut(lab, host)
    await host.startDaemon()
    await waitFor('near 503 refused, far 200 page')
  })

  it('are refused at the HTTP ports while it can serve no route', async () => {
    {
      using _cut = partition(host, [lab.host(3)])
      await waitFor('near refused refused, far refused refused')
    }
    await waitFor('near 503 refused, far 200 page')
  })

  it('get all sites again when the manager is back', async () => {
    await lab.host(1).startDaemon()
    await waitFor(allWell)
  })
})
