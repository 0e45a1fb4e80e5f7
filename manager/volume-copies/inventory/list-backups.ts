import { boundText } from '#base/bounded-text.js'
import { messageOf } from '#base/errors.js'
import type { BackupRecord } from '#model/data/backup-record.js'
import {
  copyOfBackup,
  type BackupsQuestion,
  type UnaskedPlace,
  type VolumeCopies,
  type VolumeCopy,
} from '#model/data/volume-copy.js'
import { nodeName, type Node } from '#model/node.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { placeSecretName } from '#model/backups/backup-place.js'
import type { Lineage } from './lineage.js'
import { findBackupSecret } from '../../data/rules/backup-secrets.js'
import { findLostBackups } from '../../data/rules/lost-backups.js'
import { findFormerRepository, listRecordedBackups } from '../../data/rules/recorded-backups.js'
import { findBackupPlace } from '../../stack-copies/rules/place.js'

/** A repository, and the nodes that have written to it. Without a secret, the node has the credentials in a file. */
interface Source {
  repository: string
  secret?: string
  writerIds: string[]
}

/** The backups of a volume, in all repositories that the swarm's records or the volume's labels name. */
export async function listBackupCopies(deps: AskDeps, lineage: Lineage, signal: AbortSignal): Promise<VolumeCopies> {
  const copies = new Map<string, VolumeCopy>()
  const unasked: UnaskedPlace[] = []
  const recorded = lineage.backupRecords.flatMap((record) => listRecordedCopies(lineage, record))
  const addUnasked = (repository: string, reason: string): void => {
    unasked.push({ Place: repository, Reason: boundText(reason) })
    for (const copy of recorded) if (copy.Repository === repository && !copies.has(copy.ID)) copies.set(copy.ID, copy)
  }
  const read = async (source: Source): Promise<void> => {
    const { repository, secret } = source
    const { found, errors } = await readRepository(deps, lineage, source, signal)
    for (const copy of found) copies.set(copy.ID, { ...copy, ...(secret !== undefined && { Secret: secret }) })
    if (errors.length > 0) addUnasked(repository, errors.join('; '))
  }
  const sources = listSources(lineage)
  await Promise.all(sources.map(read))
  for (const repository of new Set(recorded.flatMap(({ Repository }) => Repository ?? [])))
    if (!sources.some((source) => source.repository === repository))
      addUnasked(
        repository,
        'no secret has its credentials. Give --from and --credentials-file to "skep volume backups" or "restore"',
      )
  signal.throwIfAborted()
  return { Copies: [...copies.values()], Unasked: unasked }
}

function listSources(lineage: Lineage): Source[] {
  const sources = new Map<string, Source>()
  for (const record of lineage.backupRecords) {
    const add = (repository: string, secret: string): void => {
      const earlier = sources.get(repository)?.writerIds ?? []
      const writerIds = [...new Set([...earlier, lineage.homeOfRecord(record), record.nodeId])]
      sources.set(repository, { repository, secret, writerIds })
    }
    for (const { repository, secret } of listRecordedBackups(record)) if (secret !== '') add(repository, secret)
    const former = findFormerRepository(lineage.tx, record)
    if (former) add(former.repository, former.secret)
  }
  // The swarm's backup has the volumes outside services, and keeps no record of each.
  const { repository: shared } = (lineage.locations.length === 0 && findBackupPlace(lineage.tx)) || {}
  if (shared !== undefined && !sources.has(shared))
    sources.set(shared, { repository: shared, secret: placeSecretName, writerIds: lineage.homeIds })
  const labelled = [...lineage.answers].flatMap(([nodeId, { repository }]) =>
    repository === undefined || sources.get(repository)?.writerIds.includes(nodeId)
      ? []
      : { repository, writerIds: [nodeId] },
  )
  return [...sources.values(), ...labelled]
}

async function readRepository(
  deps: AskDeps,
  lineage: Lineage,
  source: Source,
  signal: AbortSignal,
): Promise<{ found: VolumeCopy[]; errors: string[] }> {
  const { tx, volume } = lineage
  const { repository, secret } = source
  const question: BackupsQuestion = { volume }
  try {
    const stored = secret === undefined ? undefined : findBackupSecret(tx, { repository, credentialsFrom: secret })
    if (stored) question.access = { repository, credentials: Buffer.from(stored.spec.data).toString() }
  } catch (thrown) {
    return { found: [], errors: [messageOf(thrown)] }
  }
  const readers = chooseReaders(lineage, source)
  const found: VolumeCopy[] = []
  const errors = readers.length > 0 ? [] : ['no node is there to read it']
  for (const node of readers) {
    try {
      const backups = await ask(deps, node.id, questions.volumeBackups, question, signal)
      const homeIds = lineage.homesOfBackups(backups)
      for (const [at, backup] of backups.entries())
        found.push(copyOfBackup(backup, { Volume: volume, Repository: repository, HomeID: homeIds[at] ?? '' }))
    } catch (thrown) {
      errors.push(`on ${nodeName(node)}: ${messageOf(thrown)}`)
    }
  }
  return { found, errors }
}

/** Credentials go only to nodes that the store names. A directory may be a different one on each of them. */
function chooseReaders({ tx, answers }: Lineage, { repository, writerIds }: Source): Node[] {
  const able = [...answers.keys()].map((id) => tx.get('node', id)).filter((node) => canAnswer(node))
  const writers = able.filter(({ id }) => writerIds.includes(id))
  if (repository.startsWith('/') && writers.length > 0) return writers
  return [...writers, ...able.filter(({ managerStatus }) => managerStatus)].slice(0, 1)
}

function listRecordedCopies(lineage: Lineage, record: BackupRecord): VolumeCopy[] {
  const isLost = findLostBackups(lineage.tx)
  return listRecordedBackups(record)
    .filter((backup) => !isLost(backup))
    .map(({ id, repository, secret, timeMs }) => ({
      Kind: 'backup',
      Volume: record.volume,
      ID: id,
      NodeID: record.nodeId,
      NodeName: record.nodeName,
      HomeID: lineage.homeOfRecord(record),
      Repository: repository,
      ...(secret !== '' && { Secret: secret }),
      Time: new Date(timeMs).toISOString(),
      InReach: false,
    }))
}
