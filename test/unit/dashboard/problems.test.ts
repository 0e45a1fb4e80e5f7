import { strict as assert } from 'node:assert'
import {
  listFindingsAbout,
  listProblems,
  withoutKeptProblems,
  type ProblemSources,
} from '#dashboard/page/overview/problem-list.js'
import type { Finding, HostReport } from '#model/monitoring/doctor-report.js'

const finding = (Check: string, Message: string, Level: Finding['Level'] = 'problem'): Finding => ({
  Check,
  Level,
  Message,
})
const host = (name: string, ...Findings: Finding[]): HostReport => ({
  Hostname: name,
  NodeID: `id-${name}`,
  DataPathMtu: 0,
  Findings,
})

function describeProblems(over: Partial<ProblemSources>): string[] {
  const sources = { findings: [], services: new Map(), containers: [], report: undefined, isManager: true, ...over }
  return listProblems(sources).map(({ Message, href }) => `${Message} -> ${href}`)
}

describe("the dashboard's list of problems", () => {
  it('leads each problem to its page, with nodes first and warnings last', () => {
    const limits = finding('limits', 'few open files', 'warning')
    const problems = describeProblems({
      services: new Map([['s1', { Spec: { Name: 'web' } }]]),
      findings: [
        { ...finding('tasks', 'web is down'), ServiceID: 's1' },
        { ...finding('nodes', 'c is down'), Code: 'node-down', NodeID: 'id-c' },
      ],
      report: {
        Hosts: [host('a', limits, finding('disk', 'enough room', 'ok')), host('b', limits, finding('disk', 'full'))],
        Between: [],
        Services: [finding('certificate', 'shop.test: expired'), finding('backup', 'data is overdue')],
      },
    })
    assert.deepEqual(problems, [
      'c is down -> /nodes/id-c',
      'web is down -> /services/web',
      'shop.test: expired -> /routes',
      'data is overdue -> /volumes',
      'b: full -> /nodes/id-b',
      'a, b: few open files -> /nodes/id-a',
    ])
  })

  it("drops the doctor's older findings about nodes and services that have recovered", () => {
    const report = { Hosts: [], Between: [finding('nodes', 'c is down')], Services: [finding('tasks', 'web is down')] }
    assert.deepEqual(describeProblems({ report }), [])
  })

  it("leads a host's own backup to the volumes, which repeat it", () => {
    const [backup, name] = [finding('backup', 'data is overdue'), finding('name', 'it has no address', 'ok')]
    const report = { Hosts: [host('a', backup, finding('disk', 'room', 'ok'))], Between: [], Services: [name] }
    assert.deepEqual(describeProblems({ report }), ['a: data is overdue -> /volumes'])
    assert.deepEqual(describeProblems({ report, isManager: false }), ['data is overdue -> /volumes'])
    assert.deepEqual(
      [listFindingsAbout('volumes', [], report), listFindingsAbout('routes', [], report)],
      [[backup], [name]],
    )
  })

  it("leads each of the leader's problems to its page, with a dead node first and alike hosts together", () => {
    const rsync = { Code: 'program-missing' } as const
    const findings: ProblemSources['findings'] = [
      {
        ...finding('deployment', 'shop has failed'),
        Code: 'deployment-failed',
        Subject: { Kind: 'stack', ID: 'shop', Name: 'shop' },
      },
      { ...finding('programs', 'a: no rsync', 'warning'), ...rsync, NodeID: 'a', Since: '2030-01-02T00:00:00.000Z' },
      { ...finding('programs', 'b: no rsync', 'warning'), ...rsync, NodeID: 'b', Since: '2030-01-01T00:00:00.000Z' },
      { ...finding('programs', 'd: no rsync'), ...rsync, NodeID: 'd' },
      { ...finding('backup', 'data is overdue'), Code: 'backup-late', NodeID: 'c' },
      { ...finding('managers', 'one more ends the quorum'), Code: 'quorum-at-risk' },
      { ...finding('nodes', 'c is down'), Code: 'node-down', NodeID: 'c' },
    ]
    assert.deepEqual(describeProblems({ findings }), [
      'c is down -> /nodes/c',
      'one more ends the quorum -> /nodes',
      'd: no rsync -> /nodes/d',
      'shop has failed -> /stacks/shop',
      'data is overdue -> /volumes',
      'a, b: no rsync -> /nodes/b',
    ])
  })

  it("repeats none of the leader's problems from the doctor's report", () => {
    const [expired, name] = [finding('certificate', 'expired'), finding('name', 'it has no address', 'warning')]
    const report = withoutKeptProblems({ Hosts: [], Between: [], Services: [expired, name] })
    assert.deepEqual(listFindingsAbout('routes', [expired], report), [expired, name])
  })

  it('names containers that restart or are unhealthy', () => {
    const containers: ProblemSources['containers'] = [
      { Id: '1', Names: ['/import'], State: 'restarting', Status: 'Restarting (3) 2 seconds ago' },
      { Id: '2', Names: ['/db'], State: 'running', Status: 'Up 2 hours (unhealthy)' },
      { Id: '3', Names: ['/web'], State: 'running', Status: 'Up 2 hours' },
    ]
    assert.deepEqual(describeProblems({ containers, isManager: false }), [
      'import keeps restarting. It exited with code 3. -> /containers/1',
      'db is unhealthy. -> /containers/2',
    ])
  })
})
