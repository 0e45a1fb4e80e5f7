import { strict as assert } from 'node:assert'
import type { ServiceSpec } from '#model/service.js'
import { emptyChangeRequest, type ChangeRequest } from '#model/stacks/change-plan.js'
import type { ForkRequest } from '#model/stacks/stack-fork.js'
import { stackLabel } from '#model/stacks/stack.js'
import { networkSpec } from '../../../../support/cluster/objects.js'
import { stackService, type ServiceParts } from '../../../../support/data/copied-stack.js'
import { admin, type World } from '../restore/world.js'

export function mountOf(stack: string, Source: string, Target: string, options: object = {}): object {
  if (Source.startsWith('/')) return { Type: 'bind', Source, Target }
  return { Type: 'volume', Source, Target, VolumeOptions: { Labels: { [stackLabel]: stack }, ...options } }
}

/** A file with a database and a web server, as a client reads it under the name `stack`. */
export function readShop(stack: string, { db = {}, web = {} }: Record<string, ServiceParts> = {}): ChangeRequest {
  const container = { Mounts: [mountOf(stack, `${stack}_data`, '/data')], ...db.container }
  return {
    ...emptyChangeRequest(),
    stack,
    services: [stackService('db', { ...db, container }, stack), stackService('web', web, stack)],
    networks: [networkSpec(`${stack}_default`)],
    defaults: true,
    file: { inactiveServices: [] },
  }
}

export function forkRequest(over: Partial<ForkRequest> = {}): ForkRequest {
  return { stack: 'try', original: 'shop', http: [], egress: [], env: [], ...over }
}

export async function fork(world: World, over: Partial<ForkRequest> = {}, actor = admin): Promise<void> {
  const { stack } = await world.control.forkStack(forkRequest(over), actor)
  assert.equal(await world.finish(stack), 'done')
}

export const getSpec = ({ view }: World, name: string): ServiceSpec =>
  view.byName('service', name)?.spec ?? assert.fail(`${name} is missing`)
