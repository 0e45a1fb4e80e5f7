import { strict as assert } from 'node:assert'
import { withSiteFindings } from '#daemon/doctor/site-findings.js'
import { groupPorts, type Port } from '#daemon/sites/port-kinds.js'
import { hasOwnProblem, selectFindings } from '#daemon/status/stack-findings.js'
import { readStatus, type StatusDeps } from '#daemon/status/status.js'
import type { DoctorReport, Finding } from '#model/monitoring/doctor-report.js'
import { withoutEffects } from '#model/monitoring/incidents.js'
import type { Site } from '#model/monitoring/site.js'
import { TestManager } from '../../support/cluster/manager-loops.js'

const problem = (Message: string, more: Partial<Finding> = {}): Finding => ({
  Check: 'any',
  Level: 'problem',
  Message,
  ...more,
})
const about = (Kind: NonNullable<Finding['Subject']>['Kind'], ID: string): Partial<Finding> => ({
  Subject: { Kind, ID, Name: ID },
})

describe('the status of stacks', () => {
  it('shows no past state as current, if the manager gets its leader during the request', async () => {
    await using leader = await TestManager.lead(1)
    const past = leader.store.view()
    await leader.create('web')
    let view = past
    const raft = { confirmRead: async () => void (view = leader.store.view()) }
    const manager = { hasLeader: false, raft, store: { view: () => view, nextTurn: async () => undefined } }
    let isElected = false
    const deps = {
      clock: leader.clock,
      parts: { engine: { all: () => [] } },
      swarm: {
        membership: { manager, identity: { nodeId: 'n1' } },
        control: () => ({ listLoneImages: async () => [] }),
      },
      copies: { listProtection: async () => [] },
      sites: { check: async () => ((manager.hasLeader = isElected), []) },
    } as unknown as StatusDeps
    async function read(): Promise<unknown[]> {
      const all = { seesService: () => true, seesStack: () => true, seesProjects: true }
      const report = await readStatus(deps, all, { asksDoctor: false, signal: new AbortController().signal })
      return [report.Stacks.map(({ Name }) => Name), report.WhyStale]
    }
    assert.deepEqual(await read(), [[], 'the swarm has no leader'])
    isElected = true
    assert.deepEqual(await read(), [['web'], undefined])
  })

  it("has, for one stack, its own findings and the problems of what it needs, but no other stack's", () => {
    const host = (NodeID: string, ...Findings: Finding[]): DoctorReport['Hosts'][number] => ({
      Hostname: NodeID,
      NodeID,
      DataPathMtu: 0,
      Findings,
    })
    const report: DoctorReport = {
      Hosts: [
        host(
          'own',
          problem('+ its disk', { Code: 'disk-failed' }),
          problem('- a warning', { Level: 'warning' }),
          problem('- a container', { Code: 'start-failing', Key: 'container/x' }),
        ),
        host(
          'other',
          problem('- another disk', { Code: 'disk-failed' }),
          problem('+ its port', { Code: 'port-taken', Key: '80/tcp' }),
          problem('- another port', { Code: 'port-taken', Key: '81/tcp' }),
        ),
      ],
      Between: [
        problem('+ the leader', { Code: 'no-leader', ...about('swarm', '') }),
        problem('+ its node', about('node', 'own')),
        problem('- another node', about('node', 'other')),
      ],
      Services: [
        problem('+ any proxy', { Code: 'proxy-failed', ...about('node', 'other') }),
        problem('- an alert', { Code: 'alert-failed', ...about('alert', 'mail') }),
        ...(['service', 'volume', 'route', 'stack'] as const).flatMap((kind) => [
          problem(`+ its ${kind}`, { Level: 'warning', ...about(kind, 'shop') }),
          problem(`- another ${kind}`, about(kind, 'blog')),
        ]),
      ],
    }
    const own = new Set(['shop'])
    const parts = {
      name: 'shop',
      serviceIds: own,
      volumes: own,
      routes: own,
      ports: new Set(['80/tcp']),
      containerNames: new Set<string>(),
      nodeIds: new Set(['own']),
    }
    const messagesOf = (findings: Finding[]): string[] => findings.map(({ Message }) => Message)
    const all = messagesOf(selectFindings(report))
    assert.equal(all.length, 19)
    assert.deepEqual(
      messagesOf(selectFindings(report, parts)),
      all.filter((one) => one[0] === '+'),
    )
    const asProblems = selectFindings(report).map((one) => ({ ...one, Level: 'problem' as const }))
    assert.deepEqual(
      messagesOf(asProblems.filter((one) => hasOwnProblem(parts, [one]))),
      ['port', 'service', 'volume', 'route', 'stack'].map((kind) => `+ its ${kind}`),
    )
    assert.equal(hasOwnProblem(parts, [problem('', { Level: 'warning', ...about('stack', 'shop') })]), false)
  })

  it('has a problem for each failing site, unless its service has one already', () => {
    const site = (Service: string, State: Site['State']): Site => ({
      Kind: 'port',
      Address: '80/tcp',
      Service,
      ServiceID: Service,
      State,
      Detail: 'why',
    })
    const Services = [
      problem('a is down', about('service', 'a')),
      problem('b starts', { Level: 'warning', ...about('service', 'b') }),
    ]
    const sites = [site('a', 'fails'), site('b', 'fails'), site('c', 'maintenance'), site('d', 'answers')]
    assert.deepEqual(
      withSiteFindings({ Hosts: [], Between: [], Services }, sites).Services?.map(({ Message }) => Message),
      ['a is down', 'b starts', 'b does not answer at port 80/tcp: why.'],
    )
  })

  it('counts a site and the deployment that has failed for it as one problem', () => {
    const site = (Address: string): Site => ({
      Kind: 'port',
      Address,
      Service: 'shop_web',
      ServiceID: 'web',
      Stack: 'shop',
      State: 'fails',
      Detail: 'why',
    })
    const Failure = { Kind: 'site-fails', Name: 'port 80/tcp' } as const
    const Services = [problem('it has failed', { ...about('stack', 'shop'), Code: 'deployment-failed', Failure })]
    const countProblems = (Address: string): number[] => {
      const all = withSiteFindings({ Hosts: [], Between: [], Services }, [site(Address)]).Services ?? []
      return [all.length, withoutEffects(all).length]
    }
    assert.deepEqual(
      [countProblems('80/tcp'), countProblems('81/tcp')],
      [
        [2, 1],
        [2, 2],
      ],
    )
  })

  it('has a port of both IP families once, and a range as one site', () => {
    const port = (number: number, address = ''): Port => ({
      protocol: 'tcp',
      publishedPort: number,
      targetPort: number,
      access: { address, allowedSubnets: [] },
    })
    const ports = [
      port(80, '0.0.0.0'),
      port(80, '::'),
      port(81),
      port(5432, '127.0.0.1'),
      ...[0, 1, 2, 3, 4].map((at) => port(21_000 + at)),
    ]
    assert.deepEqual(
      groupPorts(ports).map(({ Address, verdict }) => `${Address} ${verdict?.State ?? 'asked'}`),
      ['80/tcp asked', '81/tcp asked', '21000-21004/tcp unchecked', '127.0.0.1:5432/tcp asked'],
    )
  })
})
