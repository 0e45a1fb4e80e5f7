/* Lists what a transaction puts at stake, for every client. A risk that the request has not asked for is a concern. */
import { isHelperJob } from '#model/jobs/helper-job.js'
import { httpRoutesOf } from '#model/http/http-route.js'
import { keepsData } from '#model/data/task-data.js'
import { isEncrypted, presentOptionsOf, sendsEncrypted } from '#model/networks/encrypted-option.js'
import { deepEqual } from '#model/schema/equality.js'
import type { Service } from '#model/service.js'
import { lostRouteAccess } from '#model/settings/lost-routes.js'
import { lostSettings } from '#model/settings/lost.js'
import { hasConsent, lackOfConsent, type Concern, type Consent } from '#model/stacks/concern.js'
import { lostRestrictions } from '../../specs/private-ports.js'
import { isOfVersion, stackOf } from '../../stacks/rules/members.js'
import { isThrowawayCopy } from '../../stacks/rules/seal.js'
import { sourceOf } from '../../stacks/rules/source.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import type { VolumeSurvey } from '../empty-volumes.js'
import { volumeHazardsOf, warnOfReplacedDirectories } from '../volume-warnings.js'
import { listLeftData, removalRisksData } from './data-risks.js'
import { describeConversions } from './database-risks.js'

export interface Risk extends Concern {
  /** The request itself asks for it, so it needs no consent. */
  isNamed: boolean
}

/** What a request has asked for in so many words. */
export interface Asked {
  /**
   * - `edit`: flags change single objects, so each change of a spec is meant.
   * - `file`: it is meant as a whole, and may lack something by mistake.
   * - `docker-file`: the same from Docker's client, which opens a private port only by a label that says so.
   */
  by: 'edit' | 'file' | 'docker-file'
  /** It asks for an earlier version, with the mounts that this had. */
  isRollback: boolean
  /** The names of the objects whose removal it asks for. */
  removals?: readonly string[] | 'all'
  /** The names of the secrets that it prunes. */
  prunedSecrets?: readonly string[]
  /** Absent if its tasks start where they ran before, so that they have what they had. */
  survey?: Pick<VolumeSurvey, 'remarks' | 'passingRemarks'> | undefined
}

/** Call it after the writes. Only what they add counts, so no scaling and no restart has a risk. */
export function listRisks(tx: WriteTx, asked: Asked): Risk[] {
  const ofServices = tx.writtenNames('service').flatMap((name) => {
    const [old, next] = [tx.base, tx].map((state) => {
      const service = state.byName('service', name)
      // A migration that still runs is marked as a helper, and removed when it has ended.
      return service && !isHelperJob(service.spec) ? service : undefined
    })
    const stack = stackOf(next ?? old)
    if (stack !== undefined && isThrowawayCopy(tx, stack)) return []
    if (!next) return old && removalRisksData(tx.base, tx, old) ? describeRemoval(name, asked) : []
    return [...listDataRisks(tx, old, next, asked), ...(old ? listOpenings(old, next, asked) : [])]
  })
  const ofSecrets = (asked.prunedSecrets ?? []).flatMap((name) => findLostSecret(tx.base, name, asked) ?? [])
  return [...ofServices, ...ofSecrets, ...listOpenedNetworks(tx)].sort((a, b) => a.subject.localeCompare(b.subject))
}

export function listConcerns(risks: readonly Risk[]): Concern[] {
  return risks.flatMap(({ isNamed, ...concern }) => (isNamed ? [] : concern))
}

/** Throws with the code `needs-consent` unless the client has agreed to all concerns among the risks. */
export function checkConsent(risks: readonly Risk[], consent: Consent | undefined): void {
  const open = listConcerns(risks).filter((concern) => !hasConsent(consent, concern))
  if (open.length > 0) throw lackOfConsent(open)
}

const namesRemoval = ({ removals = [], isRollback }: Asked, name: string): boolean =>
  isRollback || removals === 'all' || removals.includes(name)

function describeRemoval(name: string, asked: Asked): Risk {
  const text = `This removes the service ${name}, which has data. Its named and default volumes are kept`
  return { kind: 'removes-data', subject: name, text, isNamed: namesRemoval(asked, name) }
}

/** A stored variable is the only known place of a secret's value. */
function findLostSecret(before: ReadTx, name: string, asked: Asked): Risk | undefined {
  const secret = before.byName('secret', name)
  const variables = Object.values(sourceOf(before, stackOf(secret) ?? '')?.settings.variables ?? {})
  if (!secret || variables.some((value) => Buffer.from(value).equals(secret.spec.data))) return undefined
  const text = `This removes the secret ${name}, whose value nobody can read back`
  return { kind: 'removes-data', subject: name, text, isNamed: namesRemoval(asked, name) }
}

function listDataRisks(tx: WriteTx, old: Service | undefined, next: Service, asked: Asked): Risk[] {
  if (old && isOfVersion({ spec: old.spec.task }, next.spec)) return []
  const { by, isRollback, survey } = asked
  const subject = next.spec.name
  const isNamed = by === 'edit' || isRollback
  const left = old ? listLeftData(tx.base, tx, old, next) : []
  const hasNewMounts = !deepEqual(old?.spec.task.container?.mounts, next.spec.task.container?.mounts)
  const ofNodes = hasNewMounts ? (survey?.remarks.get(subject)?.warnings ?? []) : []
  return [
    ...left.map(
      ({ text, isOfImage }): Risk => ({
        kind: 'leaves-data',
        subject,
        text,
        isNamed: isOfImage ? isRollback : isNamed,
      }),
    ),
    ...ofNodes
      .filter((text) => !survey?.passingRemarks.includes(text))
      .map((text): Risk => ({ kind: 'risks-data', subject, text, isNamed })),
    ...listNewHazards(tx, old, next).map((text): Risk => ({ kind: 'risks-data', subject, text, isNamed })),
    // The earlier version has written these files, or has read them at least.
    ...(isRollback ? [] : describeConversions(tx.base, tx, next)).map(
      (text): Risk => ({ kind: 'converts-data', subject, text, isNamed: !old && by === 'edit' }),
    ),
  ]
}

function listNewHazards(tx: WriteTx, old: Service | undefined, next: Service): string[] {
  if (!old) return warnOfReplacedDirectories(tx, next)
  const hazards = keepsData(old.spec) ? volumeHazardsOf(tx, next) : []
  const known = hazards.length > 0 ? volumeHazardsOf(tx.base, old) : []
  return hazards.filter((text) => !known.includes(text))
}

function listOpenings({ spec: old }: Service, { spec: next }: Service, { by, isRollback }: Asked): Risk[] {
  // `keepClosed` has seen to that.
  if (isRollback) return []
  const toRisk = (text: string, isNamed: boolean): Risk => ({
    kind: 'opens-access',
    subject: next.name,
    text,
    isNamed,
  })
  const ofRoutes = lostRouteAccess(httpRoutesOf(old.labels), httpRoutesOf(next.labels)).map((what) => {
    const start = `service ${next.name} loses ${what}`
    // The warning of the write also says how to keep it.
    return lostSettings(old, next, by !== 'edit').find((text) => text.startsWith(`${start}.`)) ?? start
  })
  return [
    ...lostRestrictions(old, next).map((text) => toRisk(text, by !== 'file')),
    ...ofRoutes.map((text) => toRisk(text, by === 'edit')),
  ]
}

function listOpenedNetworks(tx: WriteTx): Risk[] {
  return tx.writtenNames('network').flatMap((name): Risk[] => {
    const [old, next] = [tx.base.byName('network', name), tx.byName('network', name)]
    if (!old || !next) return []
    const isDecrypted = sendsEncrypted(presentOptionsOf(old)) && !isEncrypted(next.spec.driver.options)
    return [
      ...(old.spec.internal && !next.spec.internal ? ['internal, so its services reach the outside'] : []),
      ...(isDecrypted ? ['encrypted, so its traffic between nodes can be read'] : []),
    ].map((what) => ({
      kind: 'opens-access',
      subject: name,
      text: `The network ${name} is no longer ${what}`,
      isNamed: false,
    }))
  })
}
