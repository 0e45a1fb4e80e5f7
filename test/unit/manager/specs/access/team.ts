import { strict as assert } from 'node:assert'
import { kindOf, messageOf } from '#base/errors.js'
import { splitWords } from '#base/words.js'
import type { StoreOptions } from '#manager/store/memory-store.js'
import { wireChangeCodec } from '#manager/store/wire-codec.js'
import type { Actor } from '#model/access/actor.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import type { Grant } from '#model/access/grant.js'
import type { NetworkId } from '#model/ids.js'
import { predefinedLabel } from '#model/network.js'
import { serviceSpec, type ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { networkSpec } from '#test/support/cluster/objects.js'
import { controlFixture } from '../../control/fixture.js'

export const admin: Actor = { kind: 'socket' }
export const ci: Actor = { kind: 'user', name: 'ci' }
export const labelsOf = (stack: string): Record<string, string> => ({ [stackLabel]: stack })

/** Parts of a service in the API's JSON. */
export interface Parts {
  container?: object
  task?: object
  service?: object
  labels?: Record<string, string>
}

export function specOf({ container, task, service, labels }: Parts = {}, stack = 'app', name = 'web'): ServiceSpec {
  const TaskTemplate = { ContainerSpec: { Image: 'nginx', ...container }, ...task }
  return serviceSpec.fromJson(
    { Name: `${stack}_${name}`, Labels: { ...labelsOf(stack), ...labels }, TaskTemplate, ...service },
    '',
  )
}

export function volume(Source: string, options: object = {}, stack = 'app'): Parts {
  return {
    container: { Mounts: [{ Source, Target: '/data', VolumeOptions: { Labels: labelsOf(stack), ...options } }] },
  }
}

export const fileOf = (name: string, stack: string, text = 'RESTIC_PASSWORD=x') => ({
  name,
  labels: labelsOf(stack),
  data: Buffer.from(text),
})

export const changes = (given: Partial<ChangeRequest>): ChangeRequest => ({
  secrets: [],
  configs: [],
  networks: [],
  services: [],
  removedServices: [],
  ...given,
})

export function grantsIn(flags: string): Grant[] {
  return splitWords(flags).flatMap((value, at, words) =>
    at % 2 === 1 ? ({ kind: words[at - 1]?.slice(2), value } as Grant) : [],
  )
}

/** The message of a refusal. */
export async function refusalOf(work: Promise<unknown>): Promise<string> {
  const thrown = await work.then(
    (result) => assert.fail(`it was allowed: ${JSON.stringify(result)}`),
    (error: unknown) => error,
  )
  assert.equal(kindOf(thrown), 'forbidden', messageOf(thrown))
  return messageOf(thrown)
}

/** `ci` deploys `app` and `pr-*`. The names of the other stack, `app_eu`, begin like those of `app`. */
export async function startTeam(options: StoreOptions = {}) {
  const { control, store, clock, ids } = controlFixture(createTestStore({ codec: wireChangeCodec, ...options }), {
    images: { isComplete: true, holdersOf: () => ['node'] },
  })
  await store.update((tx) => {
    tx.create('user', { id: 'ci', role: 'deployer', stacks: ['app', 'pr-*'], keys: [], invitations: [] })
    tx.create('user', { id: 'guest', role: 'viewer', stacks: [], keys: [], invitations: [] })
    for (const [id, spec] of Object.entries({
      hostid: networkSpec('host', { labels: { [predefinedLabel]: 'true' } }),
      ingressid: networkSpec('ingress', { ingress: true }),
      netid: networkSpec('app_eu_net', { labels: labelsOf('app_eu') }),
    }))
      tx.create('network', { id: id as NetworkId, spec, pendingDelete: false })
    tx.create('secret', { id: 'keyid' as never, spec: fileOf('app_eu_key', 'app_eu'), internal: false })
    tx.create('config', { id: 'confid' as never, spec: fileOf('app_eu_conf', 'app_eu') })
  })
  await control.createService(specOf(volume('app_eu_data-1', {}, 'app_eu'), 'app_eu', 'db'), admin)
  const grant = (stack: string, flags: string) =>
    control.changeGrants({ stack, added: grantsIn(flags), removed: [] }, admin)
  const revoke = (stack: string, flags: string) =>
    control.changeGrants({ stack, added: [], removed: grantsIn(flags) }, admin)
  await grant('app_eu', '--build app-eu-*')
  const update = async (spec: ServiceSpec, actor: Actor, isRollback = false) => {
    const { id, meta } = await control.getService(spec.name)
    return control.updateService(id, meta.version, spec, isRollback, actor)
  }
  return { control, store, clock, ids, grant, revoke, update }
}
