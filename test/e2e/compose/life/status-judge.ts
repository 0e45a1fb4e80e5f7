/** Compares what skep says about the applications with what their visitors see. */
import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import type { DoctorReport, Finding } from '#model/monitoring/doctor-report.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'
import type { SiteState } from '#model/monitoring/site.js'
import type { StackStatus, StatusReport } from '#model/monitoring/status-report.js'
import { eventually } from '../../../support/eventually.js'
import type { Application } from './application.js'
import type { Servers } from './servers.js'

/** These describe the machine, which the lab shares with other tests. */
const ofTheMachine: readonly (ProblemCode | undefined)[] = ['disk-filling', 'data-disk-filling', 'host-busy']
/** The only problems that a stack may have after it has gone back. */
const ofFailedDeployments: readonly (ProblemCode | undefined)[] = ['deployment-failed', 'commit-failed']

/** A problem may take 45 s to begin, and a crash loop ends only after 30 s without a crash. */
const settling = { timeoutMs: 90_000, everyMs: 3_000 }

/** All sites serve, so the failed deployments must be the only problems. */
function checkProblems(servers: Servers, applications: Application[], findings: Finding[], code: number | null): void {
  const problems = findings.filter(({ Level }) => Level === 'problem')
  assert.equal(code, problems.length > 0 ? 1 : 0)
  // WireGuard keeps the machine's clock, so the first handshake that a daemon reads on a later date looks old.
  const isArtefact = ({ Code }: Finding): boolean =>
    ofTheMachine.includes(Code) || (Code === 'tunnel-down' && servers.isAged)
  const reported = problems
    .filter((problem) => !isArtefact(problem))
    .map((problem) => (ofFailedDeployments.includes(problem.Code) ? problem.Subject?.Name : JSON.stringify(problem)))
  const expected = applications.filter(({ hasFailedDeployment }) => hasFailedDeployment).map(({ name }) => name)
  assert.deepEqual(new Set(reported), new Set(expected))
}

export async function checkDoctor(servers: Servers, applications: Application[]): Promise<void> {
  const agrees = async (): Promise<true> => {
    const { code, stdout } = await servers.laptop.trySkep('doctor', '--format', 'json')
    const { Hosts, Between, Services = [] } = JSON.parse(stdout) as DoctorReport
    checkProblems(servers, applications, [...Hosts.flatMap(({ Findings }) => Findings), ...Between, ...Services], code)
    return true
  }
  await eventually('doctor agrees with the visitors', agrees, settling)
}

/** Returns the status of each application. For its sites, version and data, the first answer counts. */
export async function checkStatus(servers: Servers, applications: Application[]): Promise<StackStatus[]> {
  let answer: Answer | undefined = await fetchStatus(servers)
  const { report } = answer
  const stacks = applications.map((application) => checkStack(application, findStack(report, application)))
  const agrees = async (): Promise<true> => {
    const { code, report: newest } = answer ?? (await fetchStatus(servers))
    answer = undefined
    checkProblems(servers, applications, newest.Findings, code)
    return true
  }
  await eventually('the problems of skep status agree with the visitors', agrees, settling)
  return stacks
}

/** For a site that does not serve. Only one that fails makes the exit code 1 for certain. */
export async function checkRouteState(servers: Servers, application: Application, state: SiteState): Promise<void> {
  const { code, report } = await fetchStatus(servers, application.name)
  const route = findStack(report, application).Sites.find(({ Address }) => Address === application.browser.origin)
  assert.equal(route?.State, state)
  if (state === 'fails') assert.equal(code, 1)
}

interface Answer {
  code: number | null
  report: StatusReport
}

async function fetchStatus({ laptop }: Servers, ...stack: string[]): Promise<Answer> {
  const { code, stdout, stderr } = await laptop.trySkep('status', '--format', 'json', ...stack)
  assert.equal(stderr, '')
  return { code, report: JSON.parse(stdout) as StatusReport }
}

function findStack({ Stacks }: StatusReport, { name }: Application): StackStatus {
  return must(
    Stacks.find(({ Name }) => Name === name),
    `skep status lists ${name}`,
  )
}

function checkStack(application: Application, status: StackStatus): StackStatus {
  const { name, serving, revisions, browser } = application
  const { Sites: sites, Versions: versions, Data: data } = status
  const why = `skep status disagrees with the visitors of ${name}: ${JSON.stringify(status)}`
  assert.ok(
    sites.some(({ Address }) => Address === browser.origin) && sites.every(({ State }) => State === 'answers'),
    why,
  )
  assert.equal(versions.length, 1, why)
  const { Revision: revision = 0, RollbackTo: target = revision, Outcome: outcome } = must(versions[0], why)
  assert.equal(outcome, 'completed', why)
  // A revision stands for one version for ever, and a rollback names one of the version that it has brought back.
  for (const number of [revision, target]) assert.deepEqual(revisions.get(number) ?? serving, serving, why)
  revisions.set(revision, serving)
  const lasting = data.filter(({ Kind }) => Kind !== 'imageVolume').map(({ Kind, Data }) => `${Kind} ${Data}`)
  assert.deepEqual(
    lasting.sort(),
    application.volumes.map((volume) => `volume ${name}_${volume}`),
    why,
  )
  return status
}
