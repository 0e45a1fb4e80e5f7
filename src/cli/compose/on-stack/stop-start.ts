/** `skep compose stop` and `start` for a stack. */
import { conflict, invalid } from '#base/errors.js'
import { prepareRestart } from '#client/service-images.js'
import { autoscaleOfSpec, submitUpdate } from '#client/service-updates.js'
import { defaults } from '#model/defaults.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { describeRevisionMessage } from '#model/engine-api/failures.js'
import { shortName } from '#model/stacks/stack.js'
import type { Context } from '../../context.js'
import { ExitError } from '../../errors.js'
import { followChanges } from '../../progress/converge.js'
import { listStackServices } from '../../stack/names.js'
import { escapeInLines } from '../../terminal-text.js'
import { waitUntil } from '../../wait-until.js'
import { inOrder, reverseDependencies, withDependencies, type Dependencies } from '../order.js'
import { Report } from '../report.js'
import { isDryRun } from '../root-flags.js'
import { chooseServices, serviceOf, type DeployedStack } from './deployed.js'
import { listStackContainers } from './tasks.js'

/** Beside the grace periods of `pre_stop` and the program, the proxies finish their requests, and a lost node has to be missed. */
const stopMarginMs = 120_000

const nameOf = ({ Spec }: SwarmService): string => Spec?.Name ?? ''
const lastRolloutOf = (service: SwarmService | undefined): number | undefined => service?.Skep?.Rollouts?.at(-1)?.ID

/** By the keys of the services. */
export function dependenciesIn({ name, services }: DeployedStack): Dependencies {
  return new Map(
    [...services].map(([key, { Spec }]) => [
      key,
      (Spec?.Skep?.DependsOn ?? [])
        .map(({ Service = '' }) => shortName(name, Service))
        .filter((one) => services.has(one)),
    ]),
  )
}

/** Each service stops after those that depend on it. Throws unless all their tasks are known to have ended. */
export async function stopOnStack(
  context: Context,
  stack: DeployedStack,
  keys: readonly string[],
  seconds: number | undefined,
): Promise<void> {
  if (seconds !== undefined && seconds < 0) throw invalid('a stack needs a timeout of 0 seconds or more')
  const chosen = new Map(chooseServices(stack, keys))
  const order = new Map([...reverseDependencies(dependenciesIn(stack))].filter(([key]) => chosen.has(key)))
  const report = new Report(context, 'stop')
  const doubts: string[] = []
  await inOrder(order, async (key) => {
    const name = nameOf(serviceOf(stack, key))
    report.show(`Service ${name}`, 'Stopping')
    const unsure = isDryRun(context) ? [] : await stopService(context, stack, key, seconds)
    doubts.push(...unsure)
    report.show(`Service ${name}`, unsure.length > 0 ? 'Error' : 'Stopped', { failed: unsure.length > 0 })
  })
  if (doubts.length > 0) throw new ExitError(1, escapeInLines(doubts.join('\n')))
}

/** Returns a sentence for each task that may still run. */
async function stopService(
  context: Context,
  stack: DeployedStack,
  key: string,
  seconds: number | undefined,
): Promise<string[]> {
  const service = serviceOf(stack, key)
  const body = { Services: [nameOf(service)], ...(seconds !== undefined && { TimeoutSeconds: seconds }) }
  await context.api.stacks.switchServices(stack.name, 'stop', body)
  const graceNs = service.Spec?.TaskTemplate?.ContainerSpec?.StopGracePeriod ?? defaults.stopGracePeriodNs
  let doubts: string[] = []
  await waitUntil(context, 2 * Math.max(graceNs / 1e6, (seconds ?? 0) * 1000) + stopMarginMs, async () => {
    const left = (await listStackContainers(context, stack, [key])).filter(({ running }) => running)
    const lost = left.filter(({ summary }) => summary.State === 'dead')
    doubts = lost.map(
      ({ name, node }) => `${name} may still run, because ${node?.name} is down. It stops when that host is back.`,
    )
    return left.filter((one) => !lost.includes(one)).map(({ name }) => `${name} has not stopped`)
  })
  return doubts
}

export interface StartOptions {
  /** Also waits for the judge's verdict on the sites. */
  wait?: boolean
  timeoutSeconds?: number | undefined
}

/** Starts the services with their dependencies. A program that has done its work runs again only if it is named. */
export async function startOnStack(
  context: Context,
  stack: DeployedStack,
  keys: readonly string[],
  { wait = false, timeoutSeconds }: StartOptions,
): Promise<void> {
  const named = keys.length > 0 ? chooseServices(stack, keys) : []
  for (const [key, { Spec, Skep }] of named)
    if (Spec?.Mode?.Replicated?.Replicas === 0 && !autoscaleOfSpec(Spec) && !Skep?.Schedule)
      throw conflict(`service "${key}" has no replicas. Start one with "${stack.compose} scale ${key}=1".`)
  const wanted = [...withDependencies(dependenciesIn(stack), keys.length > 0 ? keys : [...stack.services.keys()])]
  const done = await Promise.all(named.map(async ([, one]) => ((await hasCompleted(context, one)) ? [one] : [])))
  await startServices(context, stack, wanted, { again: done.flat(), timeoutSeconds })
  if (!wait || isDryRun(context)) return
  const verdict = await context.api.stacks.verdict(stack.name, { isPatient: true })
  const { Service: failed } = verdict.Failure ?? {}
  if (verdict.Outcome === 'failed' && (failed === undefined || wanted.includes(failed)))
    throw new ExitError(1, escapeInLines(`${describeRevisionMessage(verdict)}\nSee "skep status ${stack.name}".`))
}

/** Starts those that are stopped or have crashed for good, and runs `again` once more. Throws unless their tasks then last. */
export async function startServices(
  context: Context,
  stack: DeployedStack,
  keys: readonly string[],
  { again = [], timeoutSeconds }: { again?: readonly SwarmService[]; timeoutSeconds?: number | undefined } = {},
): Promise<void> {
  if (keys.length === 0) return
  const { api } = context
  const before = keys.map((key) => serviceOf(stack, key))
  const report = new Report(context, 'start')
  if (isDryRun(context)) {
    for (const service of before) if (service.Skep?.Stopped) report.show(`Service ${nameOf(service)}`, 'Started')
    return
  }
  await api.stacks.switchServices(stack.name, 'start', { Services: before.map(nameOf) })
  for (const { ID = '' } of again) await submitUpdate(api, prepareRestart(await api.services.inspect(ID)))
  const after = await listStackServices(api, stack.name)
  const changes = before.flatMap((old) => {
    const rollout = lastRolloutOf(after.find(({ ID }) => ID === old.ID))
    // An interrupted command has left its start open, and this one takes over the wait.
    const isOpen = old.Skep?.Rollouts?.at(-1)?.Outcome === 'running'
    return rollout !== lastRolloutOf(old) || isOpen ? { ref: nameOf(old), rollout } : []
  })
  for (const { ref } of changes) report.show(`Service ${ref}`, 'Starting')
  await followChanges(context, changes, { quiet: true, ...(timeoutSeconds && { timeout: timeoutSeconds * 1e9 }) })
  for (const { ref } of changes) report.show(`Service ${ref}`, 'Started')
}

async function hasCompleted({ api }: Context, { ID = '', Skep }: SwarmService): Promise<boolean> {
  if (Skep?.Schedule) return false
  const tasks = await api.tasks.list({ service: [ID] })
  const [last] = tasks.toSorted((a, b) => Date.parse(b.CreatedAt ?? '') - Date.parse(a.CreatedAt ?? ''))
  return last?.Status?.State === 'complete' && !tasks.some(({ Status }) => Status?.State === 'running')
}
