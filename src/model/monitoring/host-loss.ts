import { groupBy } from '#base/group.js'

/**
 * Why a service would stay down. Of its data:
 * - `no-copy`: the volume has no standby copy. `opted-out`: its file says so. `first-copy`: that copy is on its way.
 * - `manual`: the copy waits for a command. `few-managers`: it does until the swarm has three managers.
 * - `unfenced`: a task could go on writing. `first-fence`: its node has yet to confirm the fence.
 * - `copy-behind`: the copy is far behind, or from before a restore. `copy-unusable`: it has failed, or cannot be promoted.
 * - `directory`: the service stays with a directory of the host.
 *
 * Of its next task:
 * - `constraint`, `room`, `host-port`, `max-replicas`, `path`, `placement`: no other node takes it.
 * - `image`, `files`: only the lost host has its image, or the files that were shipped with it.
 * - `restart`: its restart policy allows none. `quorum`: the managers could not decide anything.
 *
 * Of others:
 * - `cluster`: too few members of its cluster would be left.
 * - `needs`: a service of another stack would be down.
 * - `address`: the name of its site points only at the lost host, or its port is bound to that host's address.
 */
export type LossCauseKind =
  | 'no-copy'
  | 'opted-out'
  | 'first-copy'
  | 'manual'
  | 'few-managers'
  | 'unfenced'
  | 'first-fence'
  | 'copy-behind'
  | 'copy-unusable'
  | 'directory'
  | 'constraint'
  | 'room'
  | 'host-port'
  | 'max-replicas'
  | 'path'
  | 'placement'
  | 'image'
  | 'files'
  | 'restart'
  | 'quorum'
  | 'cluster'
  | 'needs'
  | 'address'

export interface LossCause {
  Kind: LossCauseKind
  /** The service that would stay down. */
  Service: string
  /** The volume, path, image, cluster, needed service or site's name. Absent for a service that the user may not see. */
  Name?: string
  /** The only node that could take the task, because it has the standby copy. */
  Host?: string
  /**
   * The error of the copy, the period that slow copies can keep, the refusal of the scheduler, the service without a fence,
   * or the service's other directories.
   */
  Detail?: string
  /** It depends on the order of tasks that compete for room, or on the age that a slow copy has at the time. */
  IsUncertain?: true
}

/** What the loss of one of these hosts would do to a stack now. */
export interface HostLoss {
  Hosts: string[]
  /** `runs`: each service keeps a task. `back`: some have to start elsewhere, and do so. `down`: somebody has to act. */
  Outcome: 'runs' | 'back' | 'down'
  /** One for each service that would stay down. */
  Causes: LossCause[]
  /** The services that would stop, and come back by themselves. */
  Interrupted: string[]
  /** From the loss until the last of those has been started. The time that its program needs comes on top. */
  BackSeconds?: number
  /** The writes of at most this time are lost, because a standby copy takes over. */
  LossSeconds?: number
  /** The data that stays on the host, while its service starts elsewhere without it. */
  LeftData: { Service: string; Data: string }[]
  /** The services that would go on with fewer replicas than they ask for. */
  Reduced: string[]
  /** The clusters that would lose their primary, and choose another by themselves. */
  Clusters: string[]
  /** Set if services are reduced because the managers lose their quorum. Requests then still go to the lost tasks. */
  LacksQuorum?: true
}

/** Whether the cause ends by itself. If it lasts, a problem of its own says so. */
export const isPassingCause = ({ Kind }: LossCause): boolean =>
  ['first-copy', 'first-fence', 'image', 'files'].includes(Kind)

const worstFirst: readonly HostLoss['Outcome'][] = ['down', 'back', 'runs']

/** Rounds a time up, in steps that grow with it. Hosts that differ by a few seconds then have the same result. */
export function roundUpSeconds(seconds: number): number {
  const step = seconds <= 60 ? 5 : seconds <= 120 ? 10 : seconds <= 600 ? 30 : 60
  return Math.ceil(seconds / step) * step
}

/** `20 s`, `a minute`, `90 s` or `15 minutes`. */
export function describeBackTime(seconds: number): string {
  if (seconds >= 50 && seconds <= 70) return 'a minute'
  return seconds < 120 ? `${seconds} s` : `${Math.ceil(seconds / 60)} minutes`
}

const sum = (losses: readonly HostLoss[], key: 'Hosts' | 'Interrupted' | 'Reduced'): string[] =>
  [...new Set(losses.flatMap((loss) => loss[key]))].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))

/** Gives the hosts with the same result one entry, with the longest of their times. The worst results come first. */
export function mergeLosses(losses: readonly HostLoss[]): HostLoss[] {
  const keyOf = ({ Outcome, Causes, LossSeconds, LeftData, Reduced, Clusters, LacksQuorum, BackSeconds }: HostLoss) =>
    JSON.stringify(
      Outcome === 'down'
        ? Causes
        : // The loss of a manager may cost an election, which is not worth a line.
          [
            Outcome,
            Math.ceil(Math.log2(Math.max(1, (BackSeconds ?? 0) / 75))),
            LossSeconds,
            LeftData,
            Reduced.length > 0,
            Clusters,
            LacksQuorum,
          ],
    )
  const merged = [...groupBy(losses, keyOf).values()].flatMap((same) =>
    same.slice(0, 1).map((first): HostLoss => {
      const longest = (key: 'BackSeconds' | 'LossSeconds'): Partial<HostLoss> => {
        const all = same.flatMap((loss) => loss[key] ?? [])
        return all.length > 0 ? { [key]: Math.max(...all) } : {}
      }
      const names = { Hosts: sum(same, 'Hosts'), Interrupted: sum(same, 'Interrupted'), Reduced: sum(same, 'Reduced') }
      return { ...first, ...names, ...longest('BackSeconds'), ...longest('LossSeconds') }
    }),
  )
  const harmOf = ({ LeftData, LossSeconds, Reduced }: HostLoss): number =>
    4 * Number(LeftData.length > 0) + 2 * Number(LossSeconds !== undefined) + Number(Reduced.length > 0)
  return merged.sort(
    (a, b) =>
      worstFirst.indexOf(a.Outcome) - worstFirst.indexOf(b.Outcome) ||
      harmOf(b) - harmOf(a) ||
      (a.Hosts[0] ?? '').localeCompare(b.Hosts[0] ?? '', 'en', { numeric: true }),
  )
}
