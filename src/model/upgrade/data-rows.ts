import type { PathFinding } from '../data/path-gap.js'
import type { StandbyCopy, VolumeStandby } from '../data/volume-standby.js'
import type { Node } from '../node.js'
import type { Converters, Stored } from './converter.js'

/**
 * Where volumes and directories are, and their moves and copies. Locations, moves and backups of volumes have only gained
 * fields whose absence has a meaning of its own.
 */
export const dataRows: Converters = { volumeStandby: upgradeStandby }

type StoredStandby = Omit<VolumeStandby, 'last'> & { last?: Stored<StandbyCopy, 'freezes' | 'pace'> }

/** 0.3.0 began to record freezes, and 0.6.0 the pace. With no rounds measured, copies keep the period of their label. */
function upgradeStandby(row: StoredStandby): StoredStandby {
  const { last } = row
  if (!last || (last.freezes && last.pace)) return row
  const { freezes = { recent: [] }, pace = { roundMs: 0, lagMs: 0, costsMs: [] } } = last
  return { ...row, last: { ...last, freezes, pace } }
}

/** 0.5.0 gave the cause `old` to a path on a node of 0.4.0, which could not be asked. It still keeps tasks away. */
export function withTodaysGaps(node: Node): Node {
  const isOld = ({ cause }: { cause: string }): boolean => cause === 'old'
  if (!node.paths?.findings.some(({ gaps }) => gaps.some(isOld))) return node
  const findings = node.paths.findings.map(
    (one): PathFinding => ({ ...one, gaps: one.gaps.map((gap) => (isOld(gap) ? { ...gap, cause: 'silent' } : gap)) }),
  )
  return { ...node, paths: { findings } }
}
