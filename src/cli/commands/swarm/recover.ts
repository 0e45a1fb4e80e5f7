import { delay } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import { measureStaging } from '#model/backups/restore-progress.js'
import type { RecoveryReport, RecoveryRequest } from '#model/backups/swarm-recovery.js'
import type { Context } from '../../context.js'
import { errorText } from '../../errors.js'
import { readUnlockKey } from '../../hosts/one-at-a-time.js'
import { escapeInLines } from '../../terminal-text.js'
import { warnOfUnreachableSites } from '../../unreachable-sites.js'
import { waitUntil } from '../../wait-until.js'
import { WorkLines } from '../../work-lines.js'
import { describeRestoredState } from './backup.js'
import { initOnHost, installOnHost } from './init-host.js'
import { describeOutcome, describePlan, describeProgress, isRecovered, listParts, nameOf } from './recovery-text.js'
import { portsNotice, portsWarning } from './ports.js'
import { unlockKeyText } from './tokens.js'

const pollMs = 1_000
/** A task may lack a node for a moment, so one report does not show that a stack is blocked. */
const blockedPollsMin = 5
/** The command gives up on stacks that start, or report an obstacle, for so long without any news. */
const stalledMs = 300_000
/** The daemon may restart meanwhile. */
const silenceMaxMs = 120_000

/** Without a `url`, the daemon of the context. */
interface RecoveryHost {
  url: string | undefined
  packagePaths: readonly string[]
}

/** Only a daemon can read the repository, so a bare host gets skep for that. Returns the exit code. */
export async function planRecovery(
  context: Context,
  place: BackupPlace,
  at: string,
  { url, packagePaths }: RecoveryHost,
): Promise<number> {
  const api = url === undefined ? context.api : await installOnHost(context, url, packagePaths)
  const plan = await api.swarmBackups.planRecovery(place, at)
  context.stdout.write(escapeInLines(describePlan(plan, context.clock.nowMs())))
  return 0
}

/** `swarm init --from` with a recovery file, on the daemon or on a bare host. Returns the exit code. */
export async function recoverSwarm(
  context: Context,
  place: BackupPlace,
  request: RecoveryRequest,
  { url, packagePaths }: RecoveryHost,
): Promise<number> {
  const start = (api: EngineApi, advertiseAddr: string): Promise<void> =>
    startRecovery(context, api, place, { ...request, advertiseAddr })
  if (url !== undefined) {
    const addresses = {
      ListenAddr: request.listenAddr,
      AdvertiseAddr: request.advertiseAddr,
      DataPathAddr: request.dataPathAddr,
    }
    return followRecovery(context, await initOnHost(context, url, addresses, packagePaths, start), url)
  }
  const { api, stdout, stderr } = context
  await start(api, request.advertiseAddr)
  const [info, unlockKey] = await Promise.all([api.system.info(), readUnlockKey(api)])
  stdout.write(portsNotice(info) + (unlockKey === undefined ? '' : unlockKeyText(unlockKey)))
  stderr.write(portsWarning(info))
  return followRecovery(context, api, context.host)
}

/** Has the daemon restore the swarm's state. The rest goes on without the command. */
async function startRecovery(
  { stdout }: Context,
  api: EngineApi,
  place: BackupPlace,
  request: RecoveryRequest,
): Promise<void> {
  stdout.write("Reading the swarm's backups\n")
  const { Backup, ...rest } = await api.swarmBackups.recover(place, request)
  stdout.write(
    Backup ? describeRestoredState({ ...rest, Backup }) : `${rest.Notes[0] ?? 'This swarm is restored already.'}\n\n`,
  )
}

/** Shows the progress, and then the outcome. Returns the exit code. */
async function followRecovery(context: Context, api: EngineApi, host: string): Promise<number> {
  const report = await waitForStacks(context, api)
  if (report.IsPaused) {
    context.stdout.write(
      'No stack is restored while this node is paused. Let the surviving workers join, and run "skep node update --availability active self". Then repeat this command to follow the recovery.\n',
    )
    return 0
  }
  context.stdout.write(escapeInLines(describeOutcome(report, context.clock.nowMs())))
  const { network, signal, stderr } = context
  await warnOfUnreachableSites({ api, host, network, signal, stderr })
  return isRecovered(report) ? 0 : 1
}

async function waitForStacks(context: Context, api: EngineApi): Promise<RecoveryReport> {
  const { clock, signal, stdout } = context
  const shown = new Set<string>()
  const work = new WorkLines(stdout, clock, 0)
  let newsAtMs = clock.monotonicMs()
  for (let endedPolls = 0; ; await delay(clock, pollMs, signal)) {
    const report = await fetchReport(context, api)
    const stacks = listParts(report)
    if (report.IsPaused || stacks.every(({ State }) => State === 'running')) return report
    const news = stacks.flatMap(describeProgress).filter((line) => !shown.has(line))
    for (const line of news) {
      shown.add(line)
      work.print(line)
    }
    for (const stack of stacks.filter(({ State }) => State === 'restoring')) {
      const data = { doneBytes: stack.RestoredBytes, totalBytes: stack.TotalBytes }
      work.show(nameOf(stack), ...measureStaging('restoring', data, stack.Images))
    }
    if (news.length > 0 || stacks.some(({ State, Waits }) => State === 'restoring' && Waits.length === 0))
      newsAtMs = clock.monotonicMs()
    endedPolls = stacks.every(({ State }) => State === 'running' || State === 'blocked') ? endedPolls + 1 : 0
    if (endedPolls >= blockedPollsMin || clock.monotonicMs() - newsAtMs >= stalledMs) return report
  }
}

async function fetchReport(context: Context, api: EngineApi): Promise<RecoveryReport> {
  let report: RecoveryReport | undefined
  const fetchOnce = async (): Promise<string[]> => {
    report = await api.swarmBackups.inspectRecovery()
    return []
  }
  const onWait = (text: string): void => void context.stderr.write(`Waiting for the daemon: ${text}\n`)
  const error = await waitUntil(context, silenceMaxMs, fetchOnce, { pollMs, onWait }).then(() => '', errorText)
  context.signal.throwIfAborted()
  if (report) return report
  throw unavailable(`${error}\nThe recovery goes on while skepd runs. Repeat this command to follow it.`)
}
