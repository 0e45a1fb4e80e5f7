/** The end of `skep deploy`. It prints the leader's verdict, and says what still keeps visitors from the new version. */
import type { SwarmService } from '#model/engine-api/extensions.js'
import { httpLabel } from '#model/http/http-route.js'
import { describeRevisionMessage } from '#model/engine-api/failures.js'
import { describeFaultOrigin, type StackVerdictJson } from '#model/stacks/proof.js'
import { findWorkingTarget, type RevisionJson, type StackJson } from '#model/stacks/stack-history.js'
import { endMaintenanceCommand } from '#model/stacks/stack-maintenance.js'
import type { Context } from '../../context.js'
import { ExitError } from '../../errors.js'
import { readOutput } from '../../progress/failure-report.js'
import { warnOfProxies } from '../../route-urls.js'
import { listStackServices } from '../../stack/names.js'
import { escapeInLines } from '../../terminal-text.js'
import { warnOfUnreachableSites } from '../../unreachable-sites.js'
import { warnOfOpenProblems } from './open-problems.js'
import { describeSites, explainCertificates } from './sites.js'

/** The stack is deployed, but a person has to act before all visitors get it. */
const waitsCode = 2

export interface Serving {
  stack: string
  /** The stack's newest revision when the managers had the deployment. */
  revision: number | undefined
  /** Whether the command has waited for that revision, or for the newest if none is given. */
  isOwn: boolean
  /** Whether tasks may have just started. */
  isChanged: boolean
  /** Whether the stack has replaced a project, which had its ports until after the revision's verdict. */
  isTakeover?: boolean
  quiet: boolean
}

export type Verdict = StackVerdictJson & Pick<RevisionJson, 'FaultOrigin'>

/** Prints the addresses, and returns the exit code. Throws an `ExitError` with the reasons unless that is 0. */
export async function reportServing(context: Context, serving: Serving): Promise<number> {
  const { api, stdout, stderr } = context
  const { stack } = serving
  const [services, details] = await Promise.all([listStackServices(api, stack), api.stacks.inspect(stack)])
  refuseSuperseded(details, serving.revision)
  const verdict: Verdict =
    findOwnVerdict(details, serving) ?? (await api.stacks.verdict(stack, { isPatient: serving.isChanged }))
  const { Sites: sites = [], Proof: proof } = verdict
  if (services.some(({ Spec }) => Spec?.Labels?.[httpLabel] !== undefined))
    warnOfProxies(
      context,
      await api.http.listProxyProblems(sites.some(({ Cause }) => Cause === 'host') ? { ports: true } : {}),
    )
  // After a deployment that changes nothing, the lines of the sites say enough.
  if (proof && !serving.quiet && (serving.isChanged || sites.length === 0))
    stdout.write(escapeInLines(`Stack ${stack} has ${proof.Text}.\n`))
  stdout.write(escapeInLines(await describeSites(context, sites)))
  if (proof && proof.Sites > sites.length) stdout.write(`"skep status ${stack}" lists all ${proof.Sites} sites.\n`)
  const warnings = [
    verdict.Outcome === 'completed' && verdict.Message,
    details.Hold && `stack ${stack} is still held by ${details.Hold.By}: ${details.Hold.Reason}`,
  ]
  for (const warning of warnings) if (warning) stderr.write(escapeInLines(`WARNING: ${warning}\n`))
  if (verdict.Outcome === 'failed') {
    const back = serving.isChanged && findWorkingTarget(details) !== undefined && verdict.FaultOrigin !== 'earlier'
    const lines = [
      describeRevisionMessage(verdict),
      ...(await readOutput(context, stack, verdict)),
      ...(verdict.FaultOrigin ? [describeFaultOrigin(verdict.FaultOrigin)] : []),
      ...(await explainCertificates(context, sites)),
      `Stack ${stack} is deployed, but does not work.`,
      `See "skep status ${stack}"${back ? `, or go back with "skep stack rollback ${stack}"` : ''}.`,
    ]
    throw new ExitError(1, escapeInLines(lines.join('\n')))
  }
  await warnOfUnreachableSites(context, stack)
  await warnOfOpenProblems(context, stack)
  const waits = [
    ...services.filter(waitsAtCanary).map(({ Spec }) => `Only the canary of ${Spec?.Name} runs the new version.`),
    ...(details.Maintenance
      ? [`Visitors get the maintenance page until you run "${endMaintenanceCommand(stack)}".`]
      : []),
    ...(sites.some(({ State }) => State === 'pending')
      ? ['A certificate is still being issued. See "skep http ls".']
      : []),
  ]
  if (waits.length > 0) throw new ExitError(waitsCode, waits.join('\n'))
  return 0
}

/** The verdict in the history. A revision has none while it waits at a canary. */
function findOwnVerdict(
  { Revisions: revisions }: StackJson,
  { isOwn, revision, isTakeover }: Serving,
): Verdict | undefined {
  const own = isOwn ? revisions.findLast((one) => one.Number === (revision ?? one.Number)) : undefined
  if (isTakeover && (own?.HasWorked || own?.Sites?.some(({ Cause }) => Cause === 'host'))) return undefined
  if (own?.Outcome === 'failed') return { ...own, Outcome: 'failed' }
  return own?.Proof && { ...own, Outcome: 'completed' }
}

const waitsAtCanary = ({ Skep: extension }: SwarmService): boolean => extension?.Canary?.State === 'waiting'

/** Scaling and other changes of single services do not replace the version. */
function refuseSuperseded({ Name: stack, Revisions: revisions }: StackJson, own = Infinity): void {
  const later = revisions.findLast(({ Number: number, Cause: cause }) => number > own && cause !== 'requests')
  if (!later) return
  const what = later.Cause === 'rollback' ? 'a rollback' : 'a deployment'
  throw new ExitError(
    1,
    escapeInLines(`This version was superseded by ${what} of ${later.Actor.Text}. See "skep stack history ${stack}".`),
  )
}
