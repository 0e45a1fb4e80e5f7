import { parseCdiDeviceName } from './cdi-device-name.js'
import { gpuResource, type GenericResource } from '../services/resources.js'

/** The kinds of GPUs. Nodes report the GPUs of all vendors as one resource. */
export const gpuDeviceKinds = ['nvidia.com/gpu', 'amd.com/gpu'] as const

/** A device as the generic resource that nodes report and tasks reserve. */
export interface DeviceResource {
  /** The kind of the resource: `vendor.com/class`, or `gpu`. */
  kind: string
  /** `vendor.com/class=name` */
  value: string
}

/** Undefined for a text that is not `vendor.com/class=name`. */
export function deviceResource(text: string): DeviceResource | undefined {
  const device = parseCdiDeviceName(text)
  return device && { kind: resourceOf(device.kind), value: text }
}

/** The kind of resource for devices of the kind `vendor.com/class`. */
export function resourceOf(deviceKind: string): string {
  return gpuDeviceKinds.some((kind) => kind === deviceKind) ? gpuResource : deviceKind
}

/** Whether it names all devices of a class: `vendor.com/class=all`. */
export function isWholeClass({ value }: DeviceResource): boolean {
  return value.endsWith('=all')
}

/** Vendors describe a GPU by its number and by its serial number. Nodes with numbered GPUs report the numbers only. */
export function isNumberedGpu({ kind, value }: DeviceResource): boolean {
  return kind === gpuResource && /=\d+$/.test(value)
}

/** Whether a reported unit is the device, or one of those that its name stands for (`vendor.com/class=all`). */
export function isPartOf(unit: GenericResource, device: DeviceResource): boolean {
  if (unit.kind !== device.kind || unit.value === undefined) return false
  return unit.value === device.value || (isWholeClass(device) && isSameClass(unit.value, device.value))
}

/** Whether two names of devices have the same `vendor.com/class`. */
export function isSameClass(a: string, b: string): boolean {
  return a.startsWith(b.slice(0, b.indexOf('=') + 1))
}
