/** The keys that give a container its namespaces, names, addresses and ports. */
import { checked, connects, merge, without, type Feature, type Mapping, type Scene } from '../draft.js'
import { outsideAddress } from '../images.js'

/** A second address of the name server. It answers `resolver.test` with the address at which it was asked. */
export const otherResolver = '10.77.0.202'

const hasOwnNetwork = without('network_mode')
const canBeJoined = ({ isSingle, keys }: Scene['service']): boolean =>
  isSingle && keys['restart'] !== 'no' && ['network_mode', 'pid', 'ipc'].every((key) => keys[key] === undefined)

/** A service that enters a namespace of an earlier one. */
const joining = (key: 'network_mode' | 'pid' | 'ipc', namespace: string, percent: number): Feature => ({
  shownBy: `shares ${namespace} with`,
  percent,
  // Two replicas in one network would listen on the same port.
  fits: (scene) =>
    (key !== 'network_mode' || scene.service.isSingle) && without(key)(scene) && scene.earlier.some(canBeJoined),
  add({ earlier, pick }) {
    const other = pick(...earlier.filter(canBeJoined))
    if (key === 'ipc') other.keys['ipc'] = 'shareable'
    return { [key]: `service:${other.name}` }
  },
})

/** These come first, because most other keys of the network conflict with them. */
export const namespaceFeatures: readonly Feature[] = [
  joining('network_mode', 'net', 25),
  joining('pid', 'pid', 10),
  joining('ipc', 'ipc', 10),
  {
    shownBy: 'namespace net',
    percent: 14,
    fits: (scene) => hasOwnNetwork(scene) && scene.service.isSingle,
    add({ service, pick }) {
      const mode = pick('host', 'host', 'none', 'bridge')
      if (mode !== 'host') return { network_mode: mode }
      service.published.push(service.port + 1)
      // Docker discards the ports, with a warning.
      return { network_mode: mode, ...pick({}, { ports: [`${service.port + 2}:${service.port + 1}`] }) }
    },
  },
  { shownBy: 'namespace pid', percent: 3, fits: without('pid'), add: () => ({ pid: 'host' }) },
  { shownBy: 'namespace ipc', percent: 5, fits: without('ipc'), add: ({ pick }) => ({ ipc: pick('host', 'private') }) },
  { shownBy: 'namespace uts', percent: 3, fits: hasOwnNetwork, add: () => ({ uts: 'host' }) },
]

/** Adds a network besides the default one. */
function attach({ project }: Scene, key: string, network: Mapping, attachment: Mapping = {}): Mapping {
  project.keys['networks'] = { [key]: network, ...(project.keys['networks'] as Mapping | undefined) }
  return { networks: { default: {}, [key]: attachment } }
}

const features: readonly Feature[] = [
  {
    shownBy: 'chosen host name',
    percent: 20,
    fits: without('uts'),
    add({ service, pick }) {
      const hostname = `${service.name}-host`
      service.names.push(hostname)
      service.checks['chosen host name'] = 'cat /proc/sys/kernel/hostname /proc/sys/kernel/domainname'
      return { hostname, ...pick({}, { domainname: 'example.test' }) }
    },
  },
  {
    shownBy: 'reaches',
    percent: 20,
    fits: ({ service }) => service.isSingle,
    add({ service, project }) {
      const name = `${project.name}-the-${service.name}`
      service.names.push(name)
      return { container_name: name }
    },
  },
  {
    shownBy: 'reaches',
    percent: 25,
    add(scene) {
      const alias = `${scene.service.name}.alias.test`
      scene.service.names.push(alias)
      const network = scene.pick<Mapping>(
        {},
        { driver: 'bridge', attachable: true, labels: { a: 'b' } },
        { name: `${scene.project.name}-named`, enable_ipv4: true },
        { internal: true },
      )
      return attach(scene, 'back', network, { aliases: [alias], priority: 10 })
    },
  },
  {
    shownBy: 'reaches',
    percent: 6,
    add(scene) {
      const name = `${scene.project.name}-proxy`
      scene.project.external.networks = [name]
      return attach(scene, 'proxy', scene.pick({ external: true, name }, { external: { name } }))
    },
  },
  {
    shownBy: 'fixed addresses',
    percent: 10,
    fits: ({ service }) => service.isSingle,
    add(scene) {
      const { service, project } = scene
      const [number, last] = [project.seed % 250, 10 + project.services.indexOf(service)]
      const [ipv4, ipv6] = [`172.30.${number}.`, `fd30:${number + 1}::`]
      const pool = {
        subnet: `${ipv4}0/24`,
        gateway: `${ipv4}1`,
        ip_range: `${ipv4}128/25`,
        aux_addresses: { printer: `${ipv4}5` },
      }
      const network = { enable_ipv6: true, ipam: { driver: 'default', config: [pool, { subnet: `${ipv6}/64` }] } }
      service.checks['fixed addresses'] = `ip -o address | grep -oE '(${ipv4}|${ipv6})${last}/[0-9]+'`
      service.names.push(`${ipv4}${last}`)
      return attach(scene, 'fixed', network, { ipv4_address: `${ipv4}${last}`, ipv6_address: `${ipv6}${last}` })
    },
  },
  {
    shownBy: 'MTU',
    percent: 4,
    add(scene) {
      scene.service.checks['MTU'] = "ip -o link | grep -o 'mtu 1300'"
      return attach(scene, 'narrow', { driver_opts: { 'com.docker.network.driver.mtu': '1300' } })
    },
  },
  {
    shownBy: 'cannot reach the outside',
    percent: 6,
    fits: (scene) => without('networks')(scene) && scene.earlier.length > 0,
    add({ service, earlier, project }) {
      merge(project.keys, { networks: { closed: { internal: true } } })
      service.checks['cannot reach the outside'] = `{ ${connects(outsideAddress, 7000)}; } >/dev/null || echo yes`
      for (const { name, port, keys } of earlier)
        if (!JSON.stringify(keys).includes('closed') && keys['network_mode'] === undefined)
          service.checks[`cannot reach ${name}`] = `{ ${connects(name, port)}; } >/dev/null || echo yes`
      return { networks: { closed: {} } }
    },
  },
  {
    shownBy: 'reaches linked',
    percent: 12,
    fits: (scene) =>
      without('networks')(scene) && scene.earlier.some((service) => without('networks', 'network_mode')({ service })),
    add({ service, earlier, pick }) {
      const other = pick(...earlier.filter((one) => without('networks', 'network_mode')({ service: one })))
      service.checks['reaches linked'] = connects(`linked-${other.name}`, other.port)
      return { links: [`${other.name}:linked-${other.name}`] }
    },
  },
  checked(
    'extra hosts',
    15,
    'grep -w extra /etc/hosts | tr -s "\\t" " " | sort',
    { extra_hosts: ['extra:192.0.2.7'] },
    { extra_hosts: { extra: ['192.0.2.7', '2001:db8::7'] } },
  ),
  {
    ...checked('host gateway', 6, 'grep -c host.docker.internal /etc/hosts', {
      extra_hosts: ['host.docker.internal:host-gateway'],
    }),
    fits: without('extra_hosts'),
  },
  {
    ...checked(
      'resolver',
      15,
      "nslookup -type=a resolver.test | grep -o 'Address: 10.*'; grep -o -e 'search.*' -e 'attempts:.' /etc/resolv.conf",
      { dns: otherResolver },
      { dns: [otherResolver], dns_search: ['corp.test'], dns_opt: ['attempts:3'] },
    ),
    fits: ({ service }) => service.checks['cannot reach the outside'] === undefined,
  },
  {
    shownBy: 'port',
    percent: 45,
    fits: ({ service }) => service.isSingle && service.checks['cannot reach the outside'] === undefined,
    add({ service, pick }) {
      const [target, published] = [service.port + 1, service.port + 2]
      service.published.push(published)
      const long = { name: 'web', target, published: String(published), protocol: 'tcp', app_protocol: 'http' }
      const ports = pick<unknown[]>(
        [`${published}:${target}`],
        [`${published}:${target}`, `${published}:${target}/udp`],
        [`127.0.0.1:${published}:${target}`],
        [{ ...long, mode: 'host', host_ip: '0.0.0.0' }],
        [{ ...long, mode: 'ingress' }],
      )
      // With several networks, chance decides on which of them a name leads.
      const listen = without('networks', 'uts')({ service }) ? pick('', 'hostname', service.name) : ''
      return { ports, environment: { LISTEN: listen } }
    },
  },
  { shownBy: 'reaches', percent: 15, add: ({ service }) => ({ expose: [String(service.port)] }) },
]

export const networkFeatures: readonly Feature[] = features.map((feature) => ({
  ...feature,
  fits: (scene) => hasOwnNetwork(scene) && (feature.fits?.(scene) ?? true),
}))
