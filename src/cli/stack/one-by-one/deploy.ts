import { errorCodeOf, StatusError } from '#base/errors.js'
import type { FileObjectsClient } from '#client/file-objects.js'
import { unlessPinned } from '#client/service-images.js'
import type { ChangePlanJson } from '#model/stacks/change-plan.js'
import type { Config, ConfigSpec, Secret, SecretSpec } from '#model/engine-api/secret.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Context } from '../../context.js'
import { isJob } from '../../progress/task-states.js'
import { ofStack } from '../names.js'
import type { StackData, StackNetworks } from '../networks-and-data.js'
import type { PreparedStack } from '../prepare.js'
import type { Target } from '../settle-images.js'
import { DeployedObjects } from './deployed-objects.js'
import { pruneServices, pruneUnused } from './prune.js'

/*
 * For daemons and leaders that cannot apply a deployment. This directory is frozen: what deployments learn goes into
 * `manager/changes`.
 */

type Kind = 'secret' | 'config'

type Rollouts = Map<string, number | undefined>

const fromFile = { isFromFile: true }

/**
 * Deploys with a request for each object: secrets, configs and networks first, then the services. Prints each step. A
 * failure leaves the steps before it done. `plan` is absent if the daemon makes none. Returns the id of each service's change.
 */
export async function deployOneByOne(
  context: Context,
  { stack, secrets, configs, networks, targets }: PreparedStack,
  prune: boolean,
  plan: ChangePlanJson | undefined,
): Promise<Rollouts> {
  const specs = targets.map(({ spec }) => spec)
  const names = specs.map(({ Name: name = '' }) => name)
  const wanted = [
    ...[...secrets.nameOf.values()].map((name) => `secret ${name}`),
    ...[...configs.nameOf.values()].map((name) => `config ${name}`),
    ...[...networks.nameOf.values()].map((name) => `network ${name}`),
    ...names.map((name) => `service ${name}`),
  ]
  const deployed = new DeployedObjects(context, stack)
  const rollouts: Rollouts = new Map()
  const apply = async (): Promise<void> => {
    if (prune) await pruneServices(context, stack, new Set(names))
    const data = { stack, services: names, deployed }
    const secretIds = await putData(context, 'secret', secrets, data)
    const configIds = await putData(context, 'config', configs, data)
    await createNetworks(context, stack, networks, deployed)
    for (const spec of specs) referById(spec, secretIds, configIds)
    await putServices(context, targets, deployed, plan, rollouts)
  }
  try {
    await apply()
  } catch (thrown) {
    await deployed.check(thrown)
    context.stderr.write(deployed.report(wanted))
    throw thrown
  }
  await deployed.check()
  if (prune) await pruneUnused(context, stack, new Set(wanted))
  return rollouts
}

/** Replaces the names that stand for ids. */
function referById(
  { TaskTemplate: task }: ServiceSpec,
  secrets: ReadonlyMap<string, string>,
  configs: ReadonlyMap<string, string>,
): void {
  for (const secret of task?.ContainerSpec?.Secrets ?? []) secret.SecretID = secrets.get(secret.SecretName ?? '') ?? ''
  for (const config of task?.ContainerSpec?.Configs ?? []) config.ConfigID = configs.get(config.ConfigName ?? '') ?? ''
}

async function createNetworks(
  context: Context,
  stack: string,
  { own }: StackNetworks,
  deployed: DeployedObjects,
): Promise<void> {
  const { api, stdout } = context
  const there = new Set((await api.networks.list(ofStack(stack))).map(({ Name: name = '' }) => name))
  for (const network of own) {
    const name = network.Name ?? ''
    if (there.has(name)) {
      await deployed.recordFound('network', name)
      deployed.recordFinished('network', name)
      continue
    }
    stdout.write(`Creating network ${name}\n`)
    const { Id: id = '' } = await api.networks.create(network, fromFile)
    await deployed.recordCreated('network', name, id)
  }
}

/**
 * Creates or updates secrets or configs. Returns the ids of all that the stack uses, by name. `services` get the new ids
 * with their own update. Others that use a changed object are updated by the managers.
 */
async function putData(
  { api, stdout }: Context,
  kind: Kind,
  { own, nameOf }: StackData,
  { stack, services, deployed }: { stack: string; services: readonly string[]; deployed: DeployedObjects },
): Promise<Map<string, string>> {
  const ids = new Map<string, string>()
  const client: FileObjectsClient<Secret | Config, SecretSpec & ConfigSpec> =
    kind === 'secret' ? api.secrets : api.configs
  const names = [...new Set(nameOf.values())]
  const there = new Map(
    names.length === 0 ? [] : (await client.list({ name: names })).map((object) => [object.Spec?.Name ?? '', object]),
  )
  const specs = new Map(own.map((spec) => [spec.Name ?? '', spec]))
  for (const name of names) {
    const spec = specs.get(name)
    const present = there.get(name)
    if (present) {
      const { ID: id = '', Version: { Index: version = 0 } = {} } = present
      ids.set(name, id)
      if (!spec) continue
      const owner = present.Spec?.Labels?.[stackLabel]
      // An object that somebody else made stays theirs: removing this stack must not remove it.
      const { [stackLabel]: _, ...labels } = spec.Labels ?? {}
      const next =
        owner === stack ? spec : { ...spec, Labels: owner === undefined ? labels : { ...labels, [stackLabel]: owner } }
      if (owner === stack) await deployed.recordFound(kind, name)
      try {
        await client.update(id, version, next, fromFile)
      } catch (thrown) {
        if (errorCodeOf(thrown) !== 'only-labels-change') throw thrown
        stdout.write(`Updating ${kind} ${name}\n`)
        ids.set(name, await client.change(id, version, next, services, fromFile))
      }
      deployed.recordFinished(kind, name)
    } else if (spec) {
      stdout.write(`Creating ${kind} ${name}\n`)
      const id = await client.create(spec, fromFile)
      ids.set(name, id)
      await deployed.recordCreated(kind, name, id)
    } else throw new StatusError('notFound', `${kind} not found: ${name}`)
  }
  return ids
}

async function putServices(
  context: Context,
  targets: readonly Target[],
  deployed: DeployedObjects,
  plan: ChangePlanJson | undefined,
  rollouts: Rollouts,
): Promise<void> {
  const { api, stdout, stderr } = context
  const changed =
    plan && new Set(plan.Changes.flatMap(({ Kind: kind, Name: name }) => (kind === 'service' ? name : [])))
  for (const { spec, present, unpinned, ...auth } of targets) {
    const name = spec.Name ?? ''
    if (!present) {
      stdout.write(`Creating service ${name}\n`)
      const { ID: id = '', Warnings: warnings, Skep: own } = await api.services.create(spec, auth)
      rollouts.set(name, own?.Rollout)
      for (const warning of [...(warnings ?? []), ...(await unlessPinned(context, id, unpinned))])
        stderr.write(`${warning}\n`)
      await deployed.recordCreated('service', name, id)
      continue
    }
    const id = present.ID ?? ''
    await deployed.recordFound('service', name)
    // A job runs again, although the plans of 0.1.0 do not say so.
    const isChanged = !changed || changed.has(name) || (isJob(present) && !present.Skep?.Schedule)
    stdout.write(isChanged ? `Updating service ${name} (id: ${id})\n` : `Service ${name} is unchanged\n`)
    // An unchanged spec is sent too. It declares the version wanted that a rollback has restored.
    const { Warnings: warnings, Skep: own } = await api.services.update(id, present.Version?.Index ?? 0, spec, auth)
    rollouts.set(name, own?.Rollout)
    for (const warning of [...(warnings ?? []), ...(isChanged ? await unlessPinned(context, id, unpinned) : [])])
      stderr.write(`${warning}\n`)
    deployed.recordFinished('service', name)
  }
}
