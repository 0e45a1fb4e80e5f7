/** Brings over what services refer to. This disturbs neither swarm, so it comes before the pause. */
import { conflict, messageOf } from '#base/errors.js'
import type { Changes } from '#client/plans.js'
import type { Secret } from '#model/engine-api/secret.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { copyConfigNetworks, withoutMissingConfigs } from './config-networks.js'
import { movedLabelsOf, onEach, type Swarms } from './hosts.js'
import { findOverlap, networkRequest, type Objects } from './requests.js'
import { readSecrets } from './secrets.js'
import type { Survey } from './survey.js'
import type { Remarks } from './volumes.js'

/** A plan reads no secret, and a secret cannot be empty. */
const standIn = Buffer.from('?').toString('base64')

const isIn = ({ secrets }: Survey, { Spec }: Secret): boolean => secrets.some((one) => one.Spec?.Name === Spec?.Name)

/** Without `contents`, the request is only good for a plan. */
function objectRequest(objects: Objects, skep: Survey, contents?: ReadonlyMap<string, string>): Changes {
  const secrets = objects.secrets.filter((secret) => !isIn(skep, secret) || contents?.has(secret.Spec?.Name ?? ''))
  return {
    Networks: objects.networks.map((network) => networkRequest(network, skep.networks)),
    Configs: objects.configs.map(({ Spec = {} }) => Spec),
    Secrets: secrets.map(({ Spec = {} }) =>
      Spec.Driver ? Spec : { ...Spec, Data: contents ? (contents.get(Spec.Name ?? '') ?? '') : standIn },
    ),
  }
}

/** Checks the objects, and asks skep's managers whether they would take them with these services. */
export async function checkObjects(
  swarms: Swarms,
  objects: Objects,
  specs: ServiceSpec[],
  skep: Survey,
  remarks: Remarks,
): Promise<void> {
  if (swarms.isLocal) return
  compareObjects(swarms, objects, skep, remarks)
  const networks = await withoutMissingConfigs(swarms, objects.networks, remarks)
  const request = { ...objectRequest({ ...objects, networks }, skep), Services: specs }
  remarks.faults.push(...(await findRefusals(swarms, request).catch((thrown: unknown) => [messageOf(thrown)])))
}

function compareObjects({ hosts }: Swarms, objects: Objects, skep: Survey, { faults, notes }: Remarks): void {
  for (const { Spec } of objects.secrets.filter((secret) => secret.Spec?.Templating && !isIn(skep, secret)))
    faults.push(
      `the secret ${Spec?.Name} is a template, and Docker only reveals its rendered content. Create it in skep first`,
    )
  for (const network of objects.networks) {
    const other = findOverlap(network, skep.networks)
    if (other && !skep.networks.some(({ Name }) => Name === network.Name))
      notes.push(
        `the network ${network.Name} gets another subnet, because skep's network ${other.Name} has its addresses`,
      )
  }
  for (const { name, node, dockerNode } of hosts)
    for (const [key, own] of Object.entries(node.Spec?.Labels ?? {})) {
      const dockers = dockerNode.Spec?.Labels?.[key] ?? own
      if (own !== dockers)
        faults.push(`the label ${key} of ${name} is "${dockers}" in Docker and "${own}" in skep: change or remove one`)
    }
}

/** Why the managers would refuse the request, and what it would overwrite. */
async function findRefusals({ skep }: Swarms, request: Changes): Promise<string[]> {
  const { Errors: errors, Changes: changes } = await skep.plans.make(request)
  const overwritten = changes.filter(({ Kind, Action }) => Action === 'update' && Kind !== 'service')
  return [
    ...errors,
    ...overwritten.map(
      ({ Kind, Name }) => `skep has another ${Kind} named ${Name}: remove it with "skep ${Kind} rm ${Name}"`,
    ),
  ]
}

export async function copyObjects(swarms: Swarms, objects: Objects, skep: Survey): Promise<void> {
  const readable = objects.secrets.filter(({ Spec }) => !Spec?.Driver && !Spec?.Templating)
  const request = objectRequest(objects, skep, await readSecrets(swarms, readable))
  await copyConfigNetworks(swarms, objects.networks)
  const refusals = await findRefusals(swarms, request)
  if (refusals.length > 0) throw conflict(refusals.join('\n'))
  await swarms.skep.plans.apply(request)
  await onEach(swarms.hosts, async (host) => {
    const labels = movedLabelsOf(host)
    if (Object.entries(labels).some(([key, value]) => host.node.Spec?.Labels?.[key] !== value))
      await swarms.skep.nodes.change(host.id, (spec) => void (spec.Labels = { ...spec.Labels, ...labels }))
  })
}
