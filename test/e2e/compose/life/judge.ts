/** The checks after a step. Those of versions, data and requests ask only the sites, as their visitors could. */
import { strict as assert } from 'node:assert'
import type { DoctorReport, Finding } from '#model/monitoring/doctor-report.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'
import type { Outcome } from '../../../lab/lab-host.js'
import { eventually } from '../../../support/eventually.js'
import type { Application } from './application.js'
import type { Servers } from './servers.js'
import type { Traffic } from './traffic.js'

export function assertExit({ code, stdout, stderr }: Outcome, expected: number): void {
  assert.equal(code, expected, `the exit code is ${code}, not ${expected}:\n${stdout}${stderr}`)
}

/** The first answer counts: a command that has ended must not leave old code running for a while. */
export async function checkVersions(application: Application): Promise<void> {
  const { name } = application
  const report = await eventually(`${name} answers`, () => application.fetchReport(), {
    timeoutMs: 60_000,
    everyMs: 500,
  })
  const expected = application.expectedReport()
  assert.deepEqual(report, expected, `${name} runs ${JSON.stringify(report)}, not ${JSON.stringify(expected)}`)
}

export async function checkRows(application: Application, traffic: Traffic): Promise<void> {
  const acknowledged = [...traffic.rows]
  const present = new Set(await application.listRows())
  const lost = acknowledged.filter((row) => !present.has(row))
  assert.deepEqual(lost, [], `${application.name} has lost the rows ${lost.join()}`)
}

export async function checkUploads(application: Application, traffic: Traffic): Promise<void> {
  const lost: string[] = []
  for (const { path, content } of traffic.uploads.slice())
    if ((await application.browser.send(path)).body !== content) lost.push(path)
  assert.deepEqual(lost, [], `${application.name} has lost the uploads ${lost.join()}`)
}

export async function checkRequests(application: Application, traffic: Traffic): Promise<void> {
  const failures = await traffic.takeFailures()
  assert.deepEqual(failures, [], `${application.name} has failed these requests:\n${failures.join('\n')}`)
}

/** These describe the machine, which the lab shares with other tests. */
const ofTheMachine: readonly (ProblemCode | undefined)[] = ['disk-filling', 'data-disk-filling', 'host-busy']

/** Doctor must name a problem of each of the `troubled` applications, and no other problem. */
export async function checkDoctor(servers: Servers, troubled: readonly Application[]): Promise<void> {
  const isAbout = ({ Subject }: Finding, { name }: Application): boolean => Subject?.Name.split(/[_.]/)[0] === name
  // WireGuard keeps the machine's clock, so the first handshake that a daemon reads on a later date looks old.
  const isArtefact = ({ Code }: Finding): boolean =>
    ofTheMachine.includes(Code) || (Code === 'tunnel-down' && servers.isAged)
  const agrees = async (): Promise<true> => {
    const { code, stdout } = await servers.first.trySkep('doctor', '--format', 'json')
    const { Hosts, Between, Services = [] } = JSON.parse(stdout) as DoctorReport
    const all = [...Hosts.flatMap(({ Findings }) => Findings), ...Between, ...Services]
    const problems = all.filter(({ Level }) => Level === 'problem')
    assert.equal(code, problems.length > 0 ? 1 : 0)
    const unfounded = problems.filter(
      (problem) => !isArtefact(problem) && !troubled.some((one) => isAbout(problem, one)),
    )
    assert.ok(unfounded.length === 0, `it reports ${JSON.stringify(unfounded)}`)
    for (const one of troubled)
      assert.ok(
        problems.some((problem) => isAbout(problem, one)),
        `it has no problem of ${one.name}: ${JSON.stringify(Services)}`,
      )
    return true
  }
  // A problem may take 45 s to begin, and a crash loop ends only after 30 s without a crash.
  await eventually('doctor agrees with the visitors', agrees, { timeoutMs: 90_000, everyMs: 3_000 })
}
