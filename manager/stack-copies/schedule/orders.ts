/* What a node is told to save, and what a user is told meanwhile. */
import { listSome } from '#base/list-some.js'
import type { SaveOrder, SavePart } from '#model/backups/backup-jobs.js'
import { showSource } from '#model/backups/layer-source.js'
import { recordStackOf, wholeSwarm } from '#model/backups/stack-backup-record.js'
import type { BackupProgress } from '#model/data/volume-backup.js'
import { canAnswer } from '#model/questions/question.js'
import { explainOlderManagers } from '../../store/releases.js'
import type { ReadTx } from '../../store/store.js'
import { findOwnerToCheck, isOnlyRead, listOptedOut, listUnasked, type Group } from '../rules/groups.js'
import { listOptedOutOfLayers } from '../rules/replica-layers.js'
import { retentionOf } from '../rules/retention.js'
import { stepOf, type Run } from './run.js'

/** Any node may have to restore an incremental backup. Where none is ever deleted, they would choke the repository. */
export function takesIncrements(tx: ReadTx): boolean {
  if (retentionOf(tx) === 'all' || tx.get('stackBackup', wholeSwarm)?.isExpiryRefused) return false
  const nodes = tx.list('node').filter(canAnswer)
  return nodes.length > 0 && nodes.every(({ description }) => description?.savesIncrements)
}

export function describeOrder({ deps, access, survey, isScheduled, isIncremental, occasion }: Run): SaveOrder {
  const mayPatch = explainOlderManagers(deps.store.view()) === undefined
  return {
    ...access,
    stack: recordStackOf(survey.stack),
    isScheduled,
    occasion,
    mayPatch,
    ...(isIncremental && { isIncremental }),
  }
}

export function describePart({ deps, survey }: Run, group: Group): SavePart {
  const isFollowed = survey.stack !== wholeSwarm && !isOnlyRead(group) && takesIncrements(deps.store.view())
  const unasked = listUnasked(group)
  const owner = findOwnerToCheck(group)
  const optedOut = [...listOptedOut(group), ...listOptedOutOfLayers(group.layers ?? [])]
  const part = { sources: group.sources, optedOut, owner }
  return {
    ...part,
    ...(isFollowed && { isFollowed }),
    ...(unasked.length > 0 && { unasked }),
    ...(group.mounts.length === 0 && !group.layers && { mayVanish: true }),
  }
}

/** The groups are on one node. */
export function describeGroups(groups: readonly Group[]): string {
  const names = groups.flatMap(({ sources }) => sources.map(showSource))
  return `${listSome(names)} on ${groups[0]?.nodeName}`
}

export function reportSaving(run: Run, groups: readonly Group[], progress: Partial<BackupProgress>): void {
  const { waitsFor, phase } = progress
  // The local copy has bytes and a time of its own.
  const verb = phase === 'capturing' ? 'copying' : 'saving'
  run.report(stepOf(waitsFor ? `waiting for ${waitsFor}` : `${verb} ${describeGroups(groups)}`, progress))
}
