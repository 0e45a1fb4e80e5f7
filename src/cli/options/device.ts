import { invalid } from '#base/errors.js'
import { parseBytes } from '#base/values.js'
import { parseCdiDeviceName } from '#model/containers/cdi-device-name.js'
import { deviceResource, isNumberedGpu, isWholeClass, type DeviceResource } from '#model/containers/device-resource.js'
import type { DeviceMapping, DeviceRequest } from '#model/engine-api/container.js'
import type { GenericResources } from '#model/engine-api/swarm.js'
import { gpuResource } from '#model/services/resources.js'
import { csvFields } from './csv.js'

/** The paths among the values of `--device`. */
export function deviceMappings(devices: readonly string[]): DeviceMapping[] {
  return devices.filter((text) => !parseCdiDeviceName(text)).map(deviceMapping)
}

/** `/dev/sda[:/dev/xvda][:rwm]`. */
export function deviceMapping(text: string): {
  PathOnHost: string
  PathInContainer: string
  CgroupPermissions: string
} {
  const [host = '', second, third] = text.split(':')
  if (text.split(':').length > 3 || host === '') throw invalid(`bad format for path: ${text}`)
  const isMode = (word: string | undefined): boolean => word !== undefined && /^[rwm]{1,3}$/.test(word)
  const inside = second === undefined || isMode(second) ? host : second
  const mode = third ?? (isMode(second) ? second : undefined) ?? 'rwm'
  if (!isMode(mode)) throw invalid(`bad mode specified: ${mode}`)
  return { PathOnHost: host, PathInContainer: inside, CgroupPermissions: mode }
}

/** `/dev/sda:300`, with a weight from 10 to 1000, or 0. */
export function deviceWeight(text: string): { Path: string; Weight: number } {
  const { path, value } = deviceValue(text)
  const weight = /^\d{1,4}$/.test(value) ? Number(value) : -1
  if (weight !== 0 && (weight < 10 || weight > 1000)) throw invalid(`invalid weight for device: ${text}`)
  return { Path: path, Weight: weight }
}

/** `/dev/sda:1mb` for bytes per second, `/dev/sda:1000` for operations per second. */
export function deviceRate(text: string, bytes: boolean): { Path: string; Rate: number } {
  const { path, value } = deviceValue(text)
  const rate = bytes ? parseBytes(value) : /^\d{1,15}$/.test(value) ? Number(value) : undefined
  if (rate === undefined) {
    throw invalid(
      `invalid rate for device: ${text}. The correct format is <device-path>:<number>${bytes ? '[<unit>]. Number must be a positive integer. Unit is optional and can be kb, mb, or gb' : '. Number must be a positive integer'}`,
    )
  }
  return { Path: path, Rate: rate }
}

/** `all`, a count, or `device=0,driver=nvidia,capabilities=compute,options=a=b`. */
function gpuRequest(text: string): DeviceRequest {
  const request = {
    Driver: '',
    Count: 0,
    DeviceIDs: [] as string[],
    Capabilities: [['gpu']],
    Options: {} as Record<string, string>,
  }
  const count = (value: string): number => {
    if (value !== 'all' && !/^\d{1,9}$/.test(value))
      throw invalid(`invalid count (${value}): value must be either "all" or an integer`)
    return value === 'all' ? -1 : Number(value)
  }
  let counted = false
  for (const { key, value, field } of csvFields(text)) {
    if (value === undefined || key === 'count') {
      request.Count = count(value ?? field)
      counted = true
    } else if (key === 'driver') request.Driver = value
    else if (key === 'device') request.DeviceIDs = value.split(',')
    else if (key === 'capabilities') request.Capabilities = [[...value.split(','), 'gpu']]
    else if (key === 'options')
      request.Options = Object.fromEntries(csvFields(value).map((option) => [option.key, option.value ?? '']))
    else throw invalid(`unexpected key '${key}' in '${field}'`)
  }
  if (!counted && request.DeviceIDs.length === 0) request.Count = 1
  return request
}

/** Collects the devices of `--device` and `--gpus` that are not paths, but names given by their vendors. */
export function deviceRequests(devices: readonly string[], gpus: string | undefined): DeviceRequest[] {
  const names = devices.filter(parseCdiDeviceName)
  return [
    ...(gpus === undefined ? [] : [gpuRequest(gpus)]),
    ...(names.length === 0 ? [] : [{ Driver: 'cdi', DeviceIDs: names }]),
  ]
}

/**
 * The resources that the tasks of a service reserve for their requests, so that the managers choose nodes where they
 * are free: devices by the names that nodes report, and a number of other GPUs. A request for all GPUs reserves one.
 */
export function reservedDevices(requests: readonly DeviceRequest[] = []): GenericResources {
  const named = new Map<string, DeviceResource>()
  let count = 0
  for (const { Driver: driver, Count: wanted = 0, DeviceIDs: ids = [], Capabilities: sets = [] } of requests) {
    const devices = driver === 'cdi' ? ids.map(namedDevice).filter(isReported) : []
    for (const device of devices) named.set(device.value, device)
    const isForGpus = sets.some((all) => all.includes('gpu'))
    if (isForGpus && (devices.length === 0 || devices.length < ids.length))
      count += Math.max(wanted, ids.length - devices.length, 1)
  }
  return [
    ...(count === 0 ? [] : [{ DiscreteResourceSpec: { Kind: gpuResource, Value: count } }]),
    ...[...named.values()].map(({ kind, value }) => ({ NamedResourceSpec: { Kind: kind, Value: value } })),
  ]
}

function namedDevice(id: string): DeviceResource {
  const device = deviceResource(id)
  if (!device) throw invalid(`invalid device "${id}" for the driver cdi: write vendor.com/class=name`)
  return device
}

/** Serial numbers of GPUs are known to their nodes only. */
function isReported(device: DeviceResource): boolean {
  return device.kind !== gpuResource || isNumberedGpu(device) || isWholeClass(device)
}

function deviceValue(text: string): { path: string; value: string } {
  const at = text.lastIndexOf(':')
  const path = at < 0 ? '' : text.slice(0, at)
  if (path === '') throw invalid(`bad format: ${text}`)
  if (!path.startsWith('/dev/')) throw invalid(`bad format for device path: ${text}`)
  return { path, value: text.slice(at + 1) }
}
