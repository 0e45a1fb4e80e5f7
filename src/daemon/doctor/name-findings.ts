import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import { Semaphore } from '#base/semaphore.js'
import { asSentence, capitalize } from '#base/sentence.js'
import { httpSettingsIn } from '#manager/http/rules/http-settings.js'
import { listRoutes } from '#manager/http/status.js'
import type { ReadTx } from '#manager/store/store.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { isWildcardName, namesOf } from '#model/http/http-route.js'
import { addressOwnersIn, foreignAddressRemedy, isOfSwarm, recordRemedy } from '../http/route-checks.js'
import { probePort, resolveName, type ProbeDeps } from '../http/route-probes.js'

/** Each look-up occupies one of the few threads that Node.js also needs for files. */
const lookUpsAtOnce = 2
/** No further name is checked after this time. */
const namesMaxMs = 10_000
const addressesMax = 16

type FindingOf = readonly [subject: string, finding: Finding | undefined]

/** One finding for all subjects that have the same fault. Each message continues the names of its subjects. */
function merge(all: readonly FindingOf[]): Finding[] {
  const faults = all.flatMap(([subject, finding]) => (finding && finding.Level !== 'ok' ? [{ subject, finding }] : []))
  return [...groupBy(faults, ({ finding }) => finding.Message)].flatMap(([message, same]) => {
    const subjects = listSome(same.map(({ subject }) => subject))
    return same.slice(0, 1).map(({ finding }) => ({ ...finding, Message: `${subjects} ${message}` }))
  })
}

/** Whether the names of routes lead to the swarm. The answer holds only for this host, so it is not in the set of problems. */
export async function nameFindings(
  deps: ProbeDeps,
  view: ReadTx,
  signal: AbortSignal,
  seesService: (id: string) => boolean = () => true,
): Promise<Finding[]> {
  const routes = listRoutes(view).filter(({ service }) => seesService(service.id))
  const names = new Set(routes.flatMap(({ route }) => (isWildcardName(route.name) ? [] : namesOf(route))))
  const ownerOf = addressOwnersIn(view)
  const port = httpSettingsIn(view).httpsPort
  // Behind NAT or a load balancer, a proxy answers at an address that no node has. Each address is asked once.
  const faults = new Map<string, Promise<string | undefined>>()
  const probeAddress = async (name: string, address: string): Promise<string | undefined> => {
    const connected = await probePort(deps, { name, address, port, usesTls: true }, signal)
    if ('failure' in connected) return `Its port ${port} is unreachable (${connected.failure}).`
    return isOfSwarm(view, name, connected.value) ? undefined : `Another server answers on its port ${port}.`
  }
  const untilMs = deps.clock.monotonicMs() + namesMaxMs
  const checkName = async (name: string): Promise<Finding | undefined> => {
    if (deps.clock.monotonicMs() > untilMs)
      return warning('could not be checked before the timeout.', 'Run "skep network trace NAME".')
    const resolved = await resolveName(deps, name, signal)
    if ('failure' in resolved)
      return warning(`cannot be resolved. ${asSentence(resolved.failure)}`, "Check this host's DNS servers.")
    if (resolved.value.length === 0)
      return warning('cannot be found in DNS from this host.', `${capitalize(recordRemedy)}.`)
    const foreign = resolved.value.filter((address) => ownerOf(address) === undefined).slice(0, addressesMax)
    for (const address of foreign) if (!faults.has(address)) faults.set(address, probeAddress(name, address))
    const results = await Promise.all(foreign.map(async (address) => ({ address, fault: await faults.get(address) })))
    const failed = results.find(({ fault }) => fault !== undefined)
    return (
      failed &&
      warning(
        `resolved to ${failed.address}, which is not a node. ${failed.fault}`,
        `${capitalize(foreignAddressRemedy)}.`,
      )
    )
  }
  const turns = new Semaphore(lookUpsAtOnce)
  const check = (name: string): Promise<FindingOf> => turns.run(async () => [name, await checkName(name)], signal)
  return merge(await Promise.all([...names].sort().map(check)))
}

/** Only a warning, because clients may use other name servers and ways than this host. */
const warning = (Message: string, Remedy: string): Finding => ({ Check: 'name', Level: 'warning', Message, Remedy })
