import { invalid } from '#base/errors.js'
import type { EndpointSettings } from './types.js'

/** Docker's endpoint option for the interface's name in the container. */
export const interfaceNameOption = 'com.docker.network.endpoint.ifname'

/** The requested interface name in the container. Undefined for any. */
export function askedInterfaceName({ driverOptions }: EndpointSettings): string | undefined {
  return driverOptions?.[interfaceNameOption] || undefined
}

/** Docker's endpoint option for kernel parameters of the interface: `net.ipv4.conf.IFNAME.log_martians=1,...`. */
const sysctlsOption = 'com.docker.network.endpoint.sysctls'

/**
 * The requested kernel parameters for an interface of this name: path below /proc/sys, and value. Throws `invalid`,
 * with Docker's text, for anything but a parameter of one interface.
 */
export function interfaceSysctls(
  { driverOptions }: Pick<EndpointSettings, 'driverOptions'>,
  interfaceName: string,
): { path: string; value: string }[] {
  const asked = driverOptions?.[sysctlsOption]
  return asked === undefined
    ? []
    : asked.split(',').map((sysctl) => {
        // The client writes options in lower case.
        const [, family, table, name, value] =
          /^net\.(ipv4|ipv6|mpls)\.([a-z0-9_-]+)\.ifname\.([a-z0-9_-]+)(?:=(.*))?$/is.exec(sysctl) ?? []
        if (family === undefined || value === undefined) {
          const form = `represent 'net.X.Y.ethN.Z=V' as 'net.X.Y.IFNAME.Z=V', 'X' must be 'ipv4', 'ipv6' or 'mpls'`
          throw invalid(`invalid endpoint settings:\nunrecognised network interface sysctl '${sysctl}'; ${form}`)
        }
        return { path: ['net', family, table, interfaceName, name].join('/'), value }
      })
}

/** Whether the kernel parameters of the container or of the endpoint turn IPv6 off for the endpoint's interface. */
export function disablesIpv6(settings: EndpointSettings): boolean {
  const isDisabling = ({ path, value }: { path: string; value: string }): boolean =>
    path === 'net/ipv6/conf/IFNAME/disable_ipv6' && Number(value) !== 0
  return settings.ipv6Disabled === true || interfaceSysctls(settings, 'IFNAME').some(isDisabling)
}
