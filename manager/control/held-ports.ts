import { listSome } from '#base/list-some.js'
import { capitalize } from '#base/sentence.js'
import type { Actor } from '#model/access/actor.js'
import {
  claimsOfPort,
  describeHolder,
  describeRelease,
  type HeldClaim,
  type PortClaim,
} from '#model/hosts/port-holder.js'
import { httpRoutesOf } from '#model/http/http-route.js'
import type { HttpSettings } from '#model/http/http-settings.js'
import { isWebPort, listStepsBehind, proxyPortRemedy } from '#model/http/own-proxy.js'
import { nodeName, type Node } from '#model/node.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { PublishMode, type PortConfig, type ServiceSpec } from '#model/service.js'
import { limited } from '#model/settings/warnings.js'
import type { ChangeDeps } from './deps.js'
import { nodesMax } from './present-volumes.js'
import { httpSettingsIn } from '../http/rules/http-settings.js'
import { isWellFormed } from '../specs/admit.js'
import { usesHostNetwork } from '../specs/rules/requests.js'
import { withPrivatePorts } from '../specs/private-ports.js'
import type { ReadTx } from '../store/store.js'
import { rightsOf } from '../users/rules/rights.js'

interface HeldOnNode extends HeldClaim {
  node: Node
}

/** Further ports of a deployment are not asked about. They become problems if they are held. */
const claimsMax = 256

export const claimsOfProxy = ({ httpPort, httpsPort }: HttpSettings): PortClaim[] =>
  [httpPort, httpsPort].flatMap((port) => claimsOfPort('tcp', port))

/** Asks the nodes who has these ports. A node that does not answer reports a problem later. */
export async function askHolders(
  deps: AskDeps,
  view: ReadTx,
  claims: PortClaim[],
  replacedProject?: string,
): Promise<HeldOnNode[]> {
  if (claims.length === 0 || view.count('node') > nodesMax) return []
  const nodes = view.list('node').filter((node) => canAnswer(node))
  const found = await Promise.all(
    nodes.map(async (node) => {
      const held = await ask(deps, node.id, questions.portHolders, { claims, replacedProject }).catch(() => [])
      return held.map((one) => ({ ...one, node }))
    }),
  )
  return found.flat()
}

/** Warnings about the ports that these services need and will not get, by the names of the services. */
export async function warnOfHeldPorts(
  deps: ChangeDeps,
  specs: readonly ServiceSpec[],
  actor: Actor | undefined,
  replacedProject?: string,
): Promise<Map<string, string[]>> {
  const view = deps.store.view()
  const settings = httpSettingsIn(view)
  // The admission, which comes later, says what is wrong.
  const wanted = specs.filter((spec) => (hasRoutes(spec) || meshPortsOf(spec).length > 0) && isWellFormed(spec))
  // From then on, a proxy without its ports is a problem of its node.
  const routed = wanted.find((spec) => hasRoutes(spec) && !hasRoutes(view.byName('service', spec.name)?.spec))
  const newPorts = new Map(wanted.map((spec) => [spec, listNewPorts(view, spec)]))
  const claims = [...(routed ? claimsOfProxy(settings) : []), ...[...newPorts.values()].flat()].slice(0, claimsMax)
  // The task that holds a port ends with this change, and its successor has a network of its own.
  const makesWay = ({ holder }: HeldClaim): boolean =>
    holder.kind === 'service' && specs.some((spec) => spec.name === holder.name && !usesHostNetwork(view, spec))
  const held = (await askHolders(deps, view, claims, replacedProject)).filter((one) => !makesWay(one))
  if (held.length === 0) return new Map()
  // Only admins see the containers and programs of a host.
  const isAdmin = rightsOf(view, actor).role === 'admin'
  const heldAmong = (some: readonly PortClaim[]): HeldOnNode[] =>
    held.filter(({ claim }) => some.some(({ port, protocol }) => claim.port === port && claim.protocol === protocol))
  return new Map(
    [...newPorts].map(([spec, ports]) => {
      const ofMesh = new Set(heldAmong(ports).map((one) => describePublished(spec.name, one, isAdmin)))
      const ofProxy = spec === routed ? describeRoutes(heldAmong(claimsOfProxy(settings)), settings, isAdmin) : []
      return [spec.name, [...ofProxy, ...limited([...ofMesh], `ports of ${spec.name} are taken`)]]
    }),
  )
}

const hasRoutes = (spec: ServiceSpec | undefined): boolean => httpRoutesOf(spec?.labels ?? {}).length > 0

const meshPortsOf = (spec: ServiceSpec): PortConfig[] =>
  (withPrivatePorts(spec).endpoint?.ports ?? []).filter(
    (one) => one.publishMode === PublishMode.ingress && one.publishedPort !== 0,
  )

function listNewPorts(view: ReadTx, spec: ServiceSpec): PortClaim[] {
  const stored = view.byName('service', spec.name)
  const known = new Set((stored ? meshPortsOf(stored.spec) : []).map((one) => `${one.publishedPort}/${one.protocol}`))
  return meshPortsOf(spec).flatMap(({ protocol, publishedPort: port, access }) => {
    if (known.has(`${port}/${protocol}`)) return []
    return access?.address ? [{ protocol, address: access.address, port }] : claimsOfPort(protocol, port)
  })
}

/** The holder's state is left out, because the id of a plan covers its warnings. */
function describeOwnership({ claim, holder }: HeldClaim, isAdmin: boolean): string {
  return `port ${claim.port} belongs to ${isAdmin ? describeHolder(holder) : 'another program'} there`
}

function describePublished(service: string, held: HeldOnNode, isAdmin: boolean): string {
  const remedy = isAdmin ? `Publish another port, or ${describeRelease(held.holder)}` : 'Publish another port'
  return `${service} does not answer on ${nodeName(held.node)}, because ${describeOwnership(held, isAdmin)}. ${remedy}`
}

function describeRoutes(held: readonly HeldOnNode[], settings: HttpSettings, isAdmin: boolean): string[] {
  const [first] = held
  if (!first) return []
  const { node, claim, holder } = first
  const others = [...new Set(held.filter((one) => one.node !== node).map((one) => nodeName(one.node)))]
  const rest = others.length > 0 ? ` A port is also taken on ${listSome(others)}.` : ''
  const head = `routes do not answer on ${nodeName(node)}, because ${describeOwnership(first, isAdmin)}.${rest}`
  if (!isAdmin) return [`${head} Tell an admin`]
  if (isWebPort(claim.port) && holder.state !== 'gone') return [[head, ...listStepsBehind(holder, settings)].join('\n')]
  return [`${head} ${capitalize(proxyPortRemedy(claim.port, holder, settings))}`]
}
