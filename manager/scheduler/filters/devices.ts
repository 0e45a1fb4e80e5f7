import {
  deviceResource,
  isNumberedGpu,
  isPartOf,
  isSameClass,
  type DeviceResource,
} from '#model/containers/device-resource.js'
import type { GenericResource } from '#model/services/resources.js'
import type { TaskSpec } from '#model/service.js'
import { nodeCount, type Filter, type Refusal } from './filter.js'

/** The devices that a task names (`vendor.com/class=name`) must be on its node, whether others use them or not. */
export const devicesFilter: Filter = {
  prepare({ spec }) {
    const needs = neededDevices(spec).map((device) => {
      const refusal: Refusal = (nodes) => `missing device ${device.value} on ${nodeCount(nodes)}`
      return { device, refusal }
    })
    if (needs.length === 0) return undefined
    return ({ node }) => {
      const reported = node.description?.resources.generic ?? []
      return needs.find(({ device }) => !reported.some((resource) => mayBe(resource, device)))?.refusal
    }
  },
}

function neededDevices({ container, resources }: TaskSpec): DeviceResource[] {
  const requested = container?.deviceRequests.flatMap(({ deviceIds }) => deviceIds) ?? []
  const reserved = resources?.reservations?.generic.map(({ value = '' }) => value) ?? []
  return [...new Set([...requested, ...reserved])].flatMap((name) => deviceResource(name) ?? [])
}

function mayBe(reported: GenericResource, device: DeviceResource): boolean {
  const { kind, value, count = 0 } = reported
  if (kind !== device.kind) return false
  // The node's administrator counts or names such devices in another way, so only the node knows the vendor's names.
  if (value === undefined) return count > 0
  if (!value.includes('=')) return true
  if (isPartOf(reported, device)) return true
  return isNumberedGpu({ kind, value }) && !isNumberedGpu(device) && isSameClass(value, device.value)
}
