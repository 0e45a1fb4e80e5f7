import { invalid, messageOf } from '#base/errors.js'
import type { DeviceRequest } from '#model/engine-api/container.js'
import type { OciSpec } from '../../runtime/bundle/spec.js'
import { withContainerEdits, type HostDevice } from './inject.js'
import type { CdiDevices, CdiRegistry } from './registry.js'
import { requestedDevices } from './requests.js'
import type { ContainerEdits } from './spec-file.js'

const problemsShownMax = 3

/**
 * Refuses requests that this host cannot satisfy. The devices themselves may appear later, until the start. Throws
 * `invalid`.
 */
export async function checkDeviceRequests(registry: CdiRegistry, requests: readonly DeviceRequest[]): Promise<void> {
  if (requests.length > 0) namesOf(requests, await registry.read())
}

/** Adds the requested devices to a container's specification. Throws `invalid` if one does not exist. */
export async function withRequestedDevices(
  spec: OciSpec,
  requests: readonly DeviceRequest[],
  registry: CdiRegistry,
  hostDevice: HostDevice,
): Promise<OciSpec> {
  const found = await registry.read()
  const names = namesOf(requests, found)
  const missing = names.filter((name) => !found.devices.has(name))
  try {
    if (missing.length > 0) throw new Error(`unresolvable CDI devices ${missing.join(', ')}${unusableFiles(found)}`)
    return withContainerEdits(spec, editsOf(names, found), hostDevice)
  } catch (thrown) {
    throw invalid(`CDI device injection failed: ${messageOf(thrown)}`, thrown)
  }
}

function namesOf(requests: readonly DeviceRequest[], found: CdiDevices): string[] {
  try {
    return requestedDevices(requests, kindsOf(found))
  } catch (thrown) {
    throw invalid(`${messageOf(thrown)}${unusableFiles(found)}`, thrown)
  }
}

/** A missing device may be described in one of them. */
function unusableFiles({ problems }: CdiDevices): string {
  return problems
    .slice(0, problemsShownMax)
    .map(({ path, reason }) => `; ${path} cannot be used: ${reason}`)
    .join('')
}

/** The shared additions of a file come once, before the additions of the first device that needs them. */
function editsOf(names: readonly string[], { devices }: CdiDevices): ContainerEdits[] {
  return [...new Set(names.flatMap((name) => Object.values(devices.get(name)?.edits ?? [])))]
}

function kindsOf({ devices }: CdiDevices): ReadonlySet<string> {
  return new Set([...devices.keys()].map((name) => name.slice(0, name.indexOf('='))))
}
