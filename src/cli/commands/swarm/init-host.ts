import { hostname } from 'node:os'
import { must } from '#base/assert.js'
import { errorCodeOf } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'
import { contextNameOf } from '#client/config/contexts/endpoint.js'
import { defaultContextName, type ContextStore } from '#client/config/contexts/store.js'
import { defaultHost, hostText } from '#client/host.js'
import { defaults } from '#model/defaults.js'
import type { SwarmInitRequest } from '#model/engine-api/swarm.js'
import type { Context } from '../../context.js'
import { createEngineApi } from '../../engine-api.js'
import { errorText } from '../../errors.js'
import { Faults, warn } from '../../hosts/faults.js'
import { chooseAddress, resolveAddress, splitPort } from '../../hosts/host-addresses.js'
import {
  ensureInstalled,
  examineNewHosts,
  finishNode,
  describeLeaving,
  isInSwarm,
  warnOfForeignAddress,
  type NewHost,
} from '../../hosts/new-hosts.js'
import { readUnlockKey, report } from '../../hosts/one-at-a-time.js'
import { listTakenPorts } from '../../hosts/ports.js'
import type { RemoteHost } from '../../hosts/remote-host.js'
import { storeOf } from '../context/stored.js'
import { portsNotice, portsWarning } from './ports.js'
import { unlockKeyText } from './tokens.js'

/** Brings a lost swarm back in place of a new one. It may be repeated. */
type Recover = (api: EngineApi, advertiseAddr: string) => Promise<void>

/** `swarm init ssh://HOST`: installs skep, creates the swarm, and makes it the current context. Returns the host's API. */
export async function initOnHost(
  context: Context,
  url: string,
  request: SwarmInitRequest,
  packagePaths: readonly string[],
  recover?: Recover,
): Promise<EngineApi> {
  const faults = new Faults()
  const store = storeOf(context)
  await faults.attempt('cannot save a context', () => store.checkWritable())
  const { hosts, packages } = await examineNewHosts(context, [url], packagePaths, faults)
  for (const target of hosts) {
    warnOfForeignAddress(context, target, splitPort(request.AdvertiseAddr ?? '').host)
    await checkFounder(target, request, store, faults)
  }
  faults.throwIfAny()
  await packages.make(
    context,
    hosts.filter(({ needsPackage }) => needsPackage),
  )
  for (const target of hosts) {
    await faults.attempt(target.name, async () => {
      await ensureInstalled(context, target, packages)
      await createSwarm(context, target, request, store, recover)
    })
  }
  faults.throwIfAny('The swarm is not ready. Correct this, and run the command again:')
  return must(hosts[0], 'a host without faults was examined').host.api
}

/** Installs skep on a host that lacks it, and changes nothing else. Returns the host's API. */
export async function installOnHost(
  context: Context,
  url: string,
  packagePaths: readonly string[],
): Promise<EngineApi> {
  const faults = new Faults()
  const { hosts, packages } = await examineNewHosts(context, [url], packagePaths, faults)
  faults.throwIfAny()
  const target = must(hosts[0], 'a host without faults was examined')
  await packages.make(context, target.needsPackage ? [target] : [])
  await ensureInstalled(context, target, packages)
  return target.host.api
}

async function checkFounder(
  { name, host, facts }: NewHost,
  request: SwarmInitRequest,
  store: ContextStore,
  faults: Faults,
): Promise<void> {
  if (isInSwarm(facts)) {
    const leave = describeLeaving(facts)
    if (facts.info?.Swarm?.LocalNodeState === 'locked')
      faults.add(name, `it manages a locked swarm: run "skep -H ${host.url} swarm unlock"`)
    else if (!facts.info?.Swarm?.ControlAvailable) faults.add(name, `it is a node of another swarm: ${leave}`)
    else if (findContext(store, host) === undefined)
      faults.add(
        name,
        `it manages another swarm: use that with "skep context create NAME --docker host=${host.url}", or ${leave}`,
      )
    return
  }
  const listen = splitPort(request.ListenAddr ?? '')
  const listened = ['0.0.0.0', '::'].includes(listen.host) ? '' : listen.host
  const dataPath = request.DataPathAddr
  const wanted = splitPort(request.AdvertiseAddr ?? '').host || listened
  if (wanted !== '' || facts.addresses.length === 0) await faults.attempt(name, () => resolveAddress(facts, wanted))
  if (dataPath) await faults.attempt(name, () => resolveAddress(facts, dataPath, '--data-path-addr'))
  // Beside Docker, the daemon replaces the default ports with free ones. 0 stands for those.
  const { port = defaults.remoteApiPort } = listen
  const ports = facts.isInDockerSwarm
    ? { Cluster: port === defaults.remoteApiPort ? 0 : port, DataPath: request.DataPathPort ?? 0 }
    : { Cluster: port, DataPath: request.DataPathPort || defaults.dataPathPort }
  for (const fault of listTakenPorts(facts, ports)) faults.add(name, fault)
}

async function createSwarm(
  context: Context,
  target: NewHost,
  request: SwarmInitRequest,
  store: ContextStore,
  recover: Recover | undefined,
): Promise<void> {
  const { name, host, facts } = target
  const { stdout, globals, environment } = context
  // The context is saved first: it tells a repeated command that this swarm is the user's own.
  const contextName = findContext(store, host) ?? saveContext(store, host, (await host.api.system.info()).Name)
  // The host may have been a manager of another swarm, whose other managers the context still knows.
  if (recover || !isInSwarm(facts)) store.save({ ...store.get(contextName), swarm: undefined })
  if (recover) await withAddress(context, target, request, (address) => recover(host.api, address))
  else if (isInSwarm(facts)) report(context, name, 'already has a swarm, whose settings are not changed')
  else {
    report(context, name, 'creating the swarm')
    await withAddress(context, target, request, (AdvertiseAddr) => host.api.swarm.init({ ...request, AdvertiseAddr }))
  }
  const unlockKey = await readUnlockKey(host.api)
  if (unlockKey !== undefined) stdout.write(unlockKeyText(unlockKey))
  if (facts.sudoUser !== '') await admitUser(context, target)
  await finishNode(context, host.api, target)
  store.use(contextName)
  const info = await host.api.system.info()
  stdout.write(portsNotice(info))
  context.stderr.write(portsWarning(info))
  stdout.write(`The current context is now "${contextName}". Add hosts with "skep node add ssh://HOST".\n`)
  if (contextNameOf({ ...globals, host: [], context: undefined }, environment) !== contextName)
    warn(
      context,
      contextName,
      'the new context is overridden until you unset DOCKER_HOST, SKEP_HOST, SKEP_CONTEXT, SKEP_KEY and SKEP_SWARM',
    )
}

/** The daemon decides first, because its configuration may name the address. */
async function withAddress(
  context: Context,
  { name, host, facts }: NewHost,
  { AdvertiseAddr: named = '' }: SwarmInitRequest,
  create: (address: string) => Promise<unknown>,
): Promise<void> {
  try {
    await create(named)
  } catch (thrown) {
    const chosen = errorCodeOf(thrown) === 'several-addresses' && chooseAddress(facts, await host.readArrivalAddress())
    if (!chosen) throw thrown
    report(context, name, `has several addresses, and takes ${chosen.ip} on ${chosen.device} for other nodes`)
    await create(chosen.ip)
  }
}

/** A context logs in without sudo, so its user needs the group of the daemon's socket. */
async function admitUser(context: Context, { name, host, facts }: NewHost): Promise<void> {
  report(context, name, `adding ${facts.sudoUser} to the group docker`)
  await host.run('usermod --append --groups docker -- "$1"', [facts.sudoUser])
  try {
    await createEngineApi({ host: host.url, tls: undefined }, undefined).system.ping()
  } catch (thrown) {
    warn(
      context,
      name,
      `${errorText(thrown)}\nA shared ssh connection does not have the new group yet. Close it with "ssh -O exit ${host.url}".`,
    )
  }
}

const withSocket = ({ address }: RemoteHost): string =>
  hostText({ ...address, path: address.path ?? defaultHost.slice('unix://'.length) })

const findContext = (store: ContextStore, remote: RemoteHost): string | undefined =>
  store.list().find(({ host }) => host === remote.url || host === withSocket(remote))?.name

/** Names the context after the host, with a number if that name is taken or not allowed. */
export function saveContext(store: ContextStore, remote: RemoteHost, remoteHostname: string | undefined): string {
  const base = remote.address.hostname.replace(/[^\w.-]+/g, '-').replace(/^[_.-]+/, '') || 'swarm'
  let name = base
  for (let number = 2; name.length < 2 || name === defaultContextName || store.has(name); number++)
    name = `${base}-${number}`
  // On this very host, the other end of ssh would follow the current context too, and log in again without end.
  store.save({ name, description: '', host: remoteHostname === hostname() ? withSocket(remote) : remote.url })
  return name
}
