import { alignedDelayMs } from '#base/clock.js'
import { TimeSlice } from '#base/time-slice.js'
import { readIfPresent } from '#sys/files.js'
import { httpNetworkName } from '#model/http/http-network.js'
import { resolverAddress } from '../../network/dns/dns-listener.js'
import { planResolvConf, type HostResolvConf } from '../../network/dns/resolv-conf.js'
import type { EndpointInfo } from '../../network/types.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { updateUnedited, writeGenerated } from './generated-file.js'

/** The list of servers behind systemd-resolved's stub. */
const resolvedList = '/run/systemd/resolve/resolv.conf'
/**
 * How often the host's name servers are read, in milliseconds. This is more reliable than a watch, because the file may
 * be a link, a mount or replaced by another.
 */
const checkPeriodMs = 5_000

/**
 * Writes /etc/resolv.conf, in a running container only if the user has not changed it. On networks with container
 * names, it names the daemon's own name server, which forwards unknown names to the servers that the file would
 * otherwise have.
 */
export async function writeResolvConf(
  context: EngineContext,
  container: Container,
  endpoints: readonly EndpointInfo[],
): Promise<void> {
  const { Dns, DnsSearch, DnsOptions, NetworkMode } = container.record.hostConfig
  const { dns } = context.settings
  const settings = {
    servers: Dns?.length ? Dns : (dns.servers ?? []),
    search: DnsSearch?.length ? DnsSearch : (dns.search ?? []),
    options: DnsOptions?.length ? DnsOptions : (dns.options ?? []),
  }
  const isNamed = endpoints.some(
    ({ interfaceName, networkName }) =>
      interfaceName !== '' && networkName !== 'bridge' && networkName !== httpNetworkName,
  )
  const networkSetting = {
    network: NetworkMode === 'host' ? ('host' as const) : isNamed ? ('names' as const) : ('bridge' as const),
    ipv6: endpoints.some(
      ({ ipv6Address, outboundIpv6Address }) => ipv6Address !== '' || outboundIpv6Address !== undefined,
    ),
  }
  const { text, resolver } = planResolvConf(readHost(context), settings, networkSetting, resolverAddress)
  if (resolver) await context.network.serveNames(container.id, resolver)
  const write = container.isUp ? updateUnedited : writeGenerated
  write(context.paths.resolvConf(container.id), text)
}

/** Keeps the name servers of running containers equal to the host's. Returns a function that stops it. */
export function followHostNameServers(context: EngineContext): () => void {
  const { clock, log } = context
  let known = ''
  let stopped = false
  const syncWithHost = async (): Promise<void> => {
    const found = JSON.stringify(readHost(context))
    if (found === known) return
    known = found
    const slice = new TimeSlice()
    for (const container of context.store.all()) {
      if (stopped) return
      void container
        .exclusive(() => follow(context, container))
        .catch((err: unknown) =>
          log.warn('cannot update the name servers of a container', { container: container.id, err }),
        )
      await slice.pause()
    }
  }
  const runCheck = (): void => {
    void syncWithHost()
      .catch((err: unknown) => log.warn("cannot read the host's name servers", { err }))
      .then(() => {
        if (!stopped) timer = clock.setTimer(alignedDelayMs(clock, checkPeriodMs), runCheck)
      })
  }
  let timer = clock.setTimer(0, runCheck)
  return () => {
    stopped = true
    timer.cancel()
  }
}

async function follow(context: EngineContext, container: Container): Promise<void> {
  const { endpoints, hostConfig } = container.record
  if (!container.isUp || hostConfig.NetworkMode?.startsWith('container:')) return
  await writeResolvConf(context, container, endpoints)
}

function readHost({ paths }: EngineContext): HostResolvConf {
  return { text: readIfPresent(paths.hostResolvConf) ?? '', behindStub: readIfPresent(resolvedList) ?? '' }
}
