import { invalid } from '#base/errors.js'
import { isSameClass, resourceOf, type gpuDeviceKinds } from '#model/containers/device-resource.js'
import type { DeviceRequest } from '#model/engine-api/container.js'
import { gpuResource } from '#model/services/resources.js'

/** The capabilities that `--gpus` may request, by the kind of device. */
const gpus: readonly { kind: (typeof gpuDeviceKinds)[number]; drivers: string[]; capabilities: string[] }[] = [
  {
    kind: 'nvidia.com/gpu',
    drivers: ['nvidia', 'nvidia.cdi'],
    capabilities: ['gpu', 'nvidia', 'compute', 'compat32', 'graphics', 'utility', 'video', 'display'],
  },
  { kind: 'amd.com/gpu', drivers: ['amd'], capabilities: ['gpu', 'amd'] },
]
/** More GPUs than any host has. */
const gpusMax = 1024
/** A node tells the managers about no more devices than this. */
const offeredMax = 1024

/**
 * The full names of the requested devices. `kinds` are those that this host has. Throws `invalid` for a request that
 * none of them can satisfy. Whether each named device exists is checked later.
 */
export function requestedDevices(requests: readonly DeviceRequest[], kinds: ReadonlySet<string>): string[] {
  return requests.flatMap((request) => {
    const { Driver: driver = '', Count: count = 0, DeviceIDs: ids = [], Options: options = {} } = request
    if (driver === 'cdi') {
      if (count !== 0) throw invalid('unexpected count in CDI device request')
      if (Object.keys(options).length > 0) throw invalid('unexpected options in CDI device request')
      return ids
    }
    const kind = gpuKind(request, kinds)
    if (count !== 0 && ids.length > 0) throw invalid('cannot set both Count and DeviceIDs on device request')
    if (count > gpusMax) throw invalid(`invalid count (${count}): at most ${gpusMax} devices can be asked for`)
    const wanted = count < 0 ? ['all'] : count > 0 ? Array.from({ length: count }, (_, index) => `${index}`) : ids
    return wanted.map((id) => (id.includes('=') ? id : `${kind}=${id}`))
  })
}

/**
 * The GPUs among a host's devices, each once: vendors describe them by number, by serial number and as `all`.
 */
export function gpuDevices(names: Iterable<string>): string[] {
  const found = reservable(names).filter((name) => resourceOf(kindOf(name)) === gpuResource)
  const numbered = found.filter((name) => /=\d+$/.test(name))
  return (numbered.length > 0 ? numbered : found).sort()
}

/** The other devices that tasks can reserve, by their kind (`vendor.com/class`). */
export function otherDevices(names: Iterable<string>): { kind: string; value: string }[] {
  return reservable(names)
    .map((value) => ({ kind: kindOf(value), value }))
    .filter(({ kind }) => resourceOf(kind) !== gpuResource)
    .slice(0, offeredMax)
}

/**
 * Vendors also describe all devices of a kind together, which is no device of its own. In virtual machines, it may be
 * the only description of them.
 */
function reservable(names: Iterable<string>): string[] {
  const all = [...names]
  return all.filter((name) => !name.endsWith('=all') || !all.some((one) => one !== name && isSameClass(one, name)))
}

/** `vendor.com/class` of a device's name. */
function kindOf(name: string): string {
  return name.slice(0, name.indexOf('='))
}

function gpuKind({ Driver: driver = '', Capabilities }: DeviceRequest, kinds: ReadonlySet<string>): string {
  const capabilities = Capabilities ?? []
  const found = gpus.find(
    (one) =>
      kinds.has(one.kind) &&
      (driver === ''
        ? capabilities.some((all) => all.every((capability) => one.capabilities.includes(capability)))
        : one.drivers.includes(driver)),
  )
  if (found) return found.kind
  const shown = capabilities.map((all) => `[${all.join(' ')}]`).join(' ')
  throw invalid(
    `could not select device driver "${driver}" with capabilities: [${shown}]; ` +
      "let the vendor's tools describe the devices in /etc/cdi, or give devices by path",
  )
}
