/** The end of `skep deploy`. A verdict is about one change at one moment, so this looks at what visitors get now. */
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import { endMaintenanceCommand } from '#model/stacks/stack-maintenance.js'
import type { Context } from '../../context.js'
import { ExitError } from '../../errors.js'
import { listStackServices } from '../../stack/names.js'
import { escapeInLines } from '../../terminal-text.js'
import { findTroubles } from './service-troubles.js'
import { awaitSites, describeSites, explainCertificates, isBroken } from './sites.js'

/** The stack is deployed, but a person has to act before all visitors get it. */
const waitsCode = 2

export interface Serving {
  stack: string
  /** The stack's newest revision when the managers had the deployment. */
  revision: number | undefined
  /** Whether tasks may have just started. */
  isChanged: boolean
  quiet: boolean
  /** In nanoseconds. */
  timeout: number | undefined
}

/** Prints the addresses, and returns the exit code. Throws an `ExitError` with the reasons unless that is 0. */
export async function reportServing(context: Context, serving: Serving): Promise<number> {
  const { api, stdout, stderr } = context
  const { stack } = serving
  const services = await listStackServices(api, stack, true)
  const { failures, warnings } = await findTroubles(context, services)
  const sites = await awaitSites(context, services, { ...serving, isChanged: serving.isChanged && !failures.length })
  const details = await api.stacks.inspect(stack)
  refuseSuperseded(details, serving.revision)
  stdout.write(escapeInLines(await describeSites(context, sites)))
  if (details.Hold) warnings.push(`stack ${stack} is still held by ${details.Hold.By}: ${details.Hold.Reason}`)
  for (const warning of warnings) stderr.write(escapeInLines(`WARNING: ${warning}\n`))
  if (failures.length > 0 || sites.some((site) => isBroken(site, sites))) {
    failures.push(...(await explainCertificates(context, sites)))
    const back = serving.isChanged && details.RollbackTo !== undefined
    const remedy = `See "skep status ${stack}"${back ? `, or go back with "skep stack rollback ${stack}"` : ''}.`
    throw new ExitError(
      1,
      escapeInLines([...failures, `Stack ${stack} is deployed, but does not work.`, remedy].join('\n')),
    )
  }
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
  if (!serving.quiet && sites.length === 0) stdout.write(`Stack ${stack} runs. It has no route or published port.\n`)
  return 0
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
