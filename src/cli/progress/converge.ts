import { messageOf, StatusError } from '#base/errors.js'
import { autoscaleLabel } from '#model/services/autoscale.js'
import type { Context } from '../context.js'
import { CanaryWatch } from './canary-watch.js'
import { DependencyWatch } from './dependency-watch.js'
import { FailedAttempts } from './failed-attempts.js'
import { failureReport, reportOfMessage, reportOfRollback } from './failure-report.js'
import { ProgressLines } from './lines.js'
import { Rounds } from './rounds.js'
import { isDone, isJob, isWanted } from './task-states.js'
import { updaterFor, type Updater } from './updater.js'
import { WaitingReasons } from './waiting-reasons.js'

/** How long all tasks must keep running if the service does not set it (`--update-monitor`). */
const monitorDefaultMs = 5_000

/**
 * Follows a service until its tasks match the spec for the monitoring time. Ctrl-C ends only the following. Throws,
 * with the reason, if the service does not start, a job does not complete, or an update is paused or rolled back. With
 * `wantsRollback`, the user asked for the rollback. Draws nothing with `quiet`. An update that stops at its canary has
 * succeeded, unless figures are to decide and `awaitsCanary` is set: then their decision is followed too. A command
 * that follows several services gives each the same `rounds`.
 */
export async function followConvergence(
  context: Context,
  serviceId: string,
  quiet: boolean,
  wantsRollback = false,
  rounds = new Rounds(context, [serviceId]),
  awaitsCanary = true,
): Promise<void> {
  const lines = new ProgressLines(quiet ? undefined : context.stdout)
  let interrupt = (): void => undefined
  const interrupted = new Promise<undefined>((resolve) => (interrupt = () => resolve(undefined)))
  /** Undefined after Ctrl-C, even if the daemon does not answer. */
  const unlessInterrupted = <T>(awaited: Promise<T>): Promise<T | undefined> => Promise.race([awaited, interrupted])
  using _signals = context.takeSignals((signal) => {
    if (signal === 'SIGINT' || signal === 'SIGTERM') interrupt()
  })
  let converged = false
  const leave = (): void => {
    rounds.isInterrupted = true
    if (converged) return
    lines.show({ text: 'Operation continuing in background.' })
    lines.show({ text: `Use \`skep service ps ${serviceId}\` to check progress.` })
  }
  /** Adds to the headline why a task failed, and what to do. */
  const failure = async (
    headline: string,
    report: Promise<string | undefined>,
    remedy: string,
  ): Promise<StatusError> => {
    // Without the reason, the headline still tells what happened.
    const reason = await unlessInterrupted(report.catch(() => undefined))
    return new StatusError('unavailable', reason ? [headline, reason, remedy].join('\n') : headline)
  }
  const pausedError = (what: string, message: string): Promise<StatusError> =>
    failure(
      `service ${what} paused: ${message}`,
      reportOfMessage(context, message),
      `Use \`skep service update ${name}\` to continue${what === 'update' ? `, or \`skep service rollback ${name}\` to return to the previous version` : ''}.`,
    )
  const wait = (): Promise<boolean | undefined> => unlessInterrupted(rounds.wait().then(() => true))
  const attempts = new FailedAttempts(rounds.beganMs)
  const dependencies = new DependencyWatch(context.api, rounds)
  const reasons = new WaitingReasons(lines)
  const canary = new CanaryWatch(context, lines, awaitsCanary)
  let name = serviceId
  /** Why the update was rolled back. */
  let rolledBack: string | undefined
  let updater: Updater | undefined
  let convergedAtMs: number | undefined
  /** The replicas that the service had when it converged. */
  let convergedReplicas: number | undefined
  let rollback = false
  /** The update is complete, but a task did not run yet. */
  let outlastsUpdate = false
  let atEnd: string | undefined
  for (;;) {
    const read = await unlessInterrupted(rounds.service(serviceId))
    if (!read) return leave()
    const { service, atMs: now } = read
    if (service.Skep?.Schedule) {
      const { NextRun: next = 'never' } = service.Skep.Schedule
      return lines.show({ text: `${service.Spec?.Name ?? serviceId} runs on its schedule. Next run: ${next}` })
    }
    updater ??= updaterFor(service, lines)
    name = service.Spec?.Name ?? serviceId
    const monitorMs = (service.Spec?.UpdateConfig?.Monitor ?? 0) / 1e6 || monitorDefaultMs
    const { State: state, Message: message = '' } = service.UpdateStatus ?? {}
    if (service.Skep?.Canary?.State === 'waiting') {
      if (!canary.shouldWait(service)) return
      if (!(await wait())) return leave()
      continue
    }
    if (state === 'updating') rollback = false
    else if (state === 'completed' && convergedAtMs === undefined && !outlastsUpdate) {
      // The managers also complete an update whose tasks wait for a node, if the old ones did.
      const tasks = await unlessInterrupted(rounds.currentTasks(service.ID ?? serviceId))
      if (!tasks) return leave()
      if (tasks.every((task) => !isWanted(task) || isDone(service, task))) return
      outlastsUpdate = true
    } else if (state === 'paused') throw await pausedError('update', message)
    else if (state === 'rollback_started') {
      if (!wantsRollback) rolledBack = message
      if (!rollback && message !== '') lines.show({ id: 'rollback', text: message })
      rollback = true
    } else if (state === 'rollback_paused') throw await pausedError('rollback', message)
    else if (state === 'rollback_completed') {
      if (!wantsRollback) rolledBack ??= message
      if (convergedAtMs === undefined) atEnd = message
      rollback = true
    }

    if (convergedAtMs !== undefined && now - convergedAtMs >= monitorMs) {
      lines.show({ id: 'verify', text: `Service ${serviceId} converged` })
      if (atEnd) lines.show({ id: 'rollback', text: atEnd })
      if (rolledBack === undefined) return
      throw await failure(
        `service update rolled back: ${rolledBack}`,
        reportOfRollback(context, service.ID ?? serviceId, rolledBack),
        `The service runs as before. Use \`skep service ps ${name}\` to see the tasks that failed.`,
      )
    }
    const found = await unlessInterrupted(
      Promise.all([rounds.currentTasks(service.ID ?? serviceId), rounds.activeNodes()]),
    )
    if (!found) return leave()
    const [tasks, activeNodes] = found
    const snapshot = { service, tasks, activeNodes, rollback }
    const replicas = service.Spec?.Mode?.Replicated?.Replicas
    if (convergedAtMs === undefined) convergedReplicas = replicas
    // Tasks that automatic scaling adds or removes afterwards are no failure, and must not make the wait endless.
    const hasScaled = replicas !== convergedReplicas && service.Spec?.Labels?.[autoscaleLabel] !== undefined
    converged = hasScaled || updater.update(snapshot)
    reasons.show(tasks, now)
    const job = isJob(service)
    // During an update, the managers decide whether it has failed.
    const own = state === 'updating' || state === 'rollback_started' ? undefined : attempts.check(snapshot, now)
    const hopeless = converged ? undefined : (own ?? (await unlessInterrupted(dependencies.check(snapshot, now))))
    if (hopeless) {
      const headline = job ? `job ${name} does not complete` : `service ${name} does not start`
      throw await failure(
        `${rolledBack === undefined ? '' : `service update rolled back: ${rolledBack}\n`}${headline}: ${hopeless.text}`,
        hopeless.task ? failureReport(context, hopeless.task) : Promise.resolve(undefined),
        `Use \`skep service ps ${name}\` to see its tasks.`,
      )
    }
    if (converged) {
      if (job) return
      const isNew = convergedAtMs === undefined
      convergedAtMs ??= rounds.stableSinceMs(tasks, now)
      const waitMs = monitorMs - (now - convergedAtMs)
      // The tasks were stable for long enough while other services were followed.
      if (isNew && waitMs <= 0) continue
      if (waitMs >= 0) {
        lines.show({
          id: 'verify',
          text: `Waiting ${Math.max(1, Math.ceil(waitMs / 1000))} seconds to verify that tasks are stable...`,
        })
      }
    } else {
      if (convergedAtMs !== undefined) lines.show({ id: 'verify', text: 'Detected task failure' })
      convergedAtMs = undefined
    }
    if (!(await wait())) return leave()
  }
}

/** Prints the daemon's warnings, then follows the service unless `detach`. */
export async function warnAndFollow(
  context: Context,
  serviceId: string,
  warnings: readonly string[] | null | undefined,
  { detach, quiet, rollback = false }: { detach: boolean; quiet: boolean; rollback?: boolean },
): Promise<void> {
  for (const warning of warnings ?? []) context.stderr.write(`${warning}\n`)
  if (!detach) await followConvergence(context, serviceId, quiet, rollback)
}

/** Follows services one after another until Ctrl-C, and continues after a failure. Returns the exit code: 1 if one failed. */
export async function followAll(context: Context, serviceIds: readonly string[], quiet: boolean): Promise<number> {
  const rounds = new Rounds(context, serviceIds)
  let failed = 0
  for (const id of serviceIds) {
    try {
      await followConvergence(context, id, quiet, false, rounds)
    } catch (thrown) {
      // The other services are still worth waiting for.
      failed++
      context.stderr.write(`${messageOf(thrown)}\n`)
    }
    if (rounds.isInterrupted) break
  }
  return failed > 0 ? 1 : 0
}
