import { internal, invalid, unavailable } from '#base/errors.js'
import type { CsiAnswer, CsiRequest } from '#model/data/csi.js'
import type { VolumeInfo } from '#model/volume.js'
import { shortCallMs, type CsiDrivers } from './drivers.js'
import {
  capabilityOf,
  capabilityTypes,
  ControllerCapability,
  csiMethods,
  PluginCapability,
  type CsiVolume,
} from './messages.js'

/** Storage systems may need long. The managers wait a little longer for the answer. */
const longCallMs = 45_000

/** The specification limits what a driver says about a volume to 4 KiB. */
const contextBytesMax = 64 * 1024
const volumeIdLengthMax = 1024

type ControllerRequest = Exclude<CsiRequest, { call: 'release' }>

/**
 * Carries out a request of the leader with a driver of this host. A driver without a controller service has its volumes
 * already: they are known by their names. Throws the driver's error.
 */
export async function callController(drivers: CsiDrivers, request: ControllerRequest): Promise<CsiAnswer> {
  const driver = await drivers.find(request.driver)
  using connection = drivers.connect(driver)
  const { ready } = await connection.call(csiMethods.probe, {}, shortCallMs)
  if (ready?.value === false) throw unavailable(`driver ${request.driver} is not ready yet`)
  const plugin = capabilityTypes(await connection.call(csiMethods.pluginCapabilities, {}, shortCallMs))
  const can = plugin.has(PluginCapability.controllerService)
    ? capabilityTypes(await connection.call(csiMethods.controllerCapabilities, {}, shortCallMs))
    : new Set<number>()
  const knowsWriters = can.has(ControllerCapability.singleNodeMultiWriter)
  const { secrets } = request
  switch (request.call) {
    case 'create': {
      const hasTopology = request.requisite.length + request.preferred.length > 0
      if (hasTopology && !plugin.has(PluginCapability.accessibilityConstraints))
        throw invalid(`driver ${request.driver} knows no topologies: leave out --topology-required and -preferred`)
      if (!can.has(ControllerCapability.createDeleteVolume)) return { info: describeExistingVolume(request.name) }
      const { volume } = await connection.call(
        csiMethods.createVolume,
        {
          name: request.name,
          parameters: request.parameters,
          secrets,
          volumeCapabilities: [capabilityOf(request.accessMode, knowsWriters)],
          ...((request.requiredBytes > 0 || request.limitBytes > 0) && {
            capacityRange: { requiredBytes: request.requiredBytes, limitBytes: request.limitBytes },
          }),
          ...(hasTopology && {
            accessibilityRequirements: { requisite: request.requisite, preferred: request.preferred },
          }),
        },
        longCallMs,
      )
      return { info: toVolumeInfo(request.driver, volume) }
    }
    case 'delete':
      if (can.has(ControllerCapability.createDeleteVolume))
        await connection.call(csiMethods.deleteVolume, { volumeId: request.volumeId, secrets }, longCallMs)
      return {}
    case 'publish': {
      if (!can.has(ControllerCapability.publishUnpublishVolume)) return { publishContext: {} }
      const { volumeId, csiNodeId, volumeContext, accessMode, readOnly = false } = request
      const { publishContext } = await connection.call(
        csiMethods.controllerPublish,
        {
          volumeId,
          nodeId: csiNodeId,
          volumeContext,
          secrets,
          volumeCapability: capabilityOf(accessMode, knowsWriters),
          readonly: (readOnly || accessMode.sharing === 'readonly') && can.has(ControllerCapability.publishReadonly),
        },
        longCallMs,
      )
      checkSize(request.driver, publishContext)
      return { publishContext }
    }
    case 'unpublish':
      if (can.has(ControllerCapability.publishUnpublishVolume))
        await connection.call(
          csiMethods.controllerUnpublish,
          { volumeId: request.volumeId, nodeId: request.csiNodeId, secrets },
          longCallMs,
        )
      return {}
  }
}

/** A volume that the storage system has already. */
function describeExistingVolume(name: string): VolumeInfo {
  return { capacityBytes: 0, volumeContext: {}, volumeId: name, accessibleTopology: [] }
}

/** Throws `internal` for an answer that cannot be right, or is too large to keep. */
function toVolumeInfo(driver: string, volume: CsiVolume | undefined): VolumeInfo {
  if (!volume || volume.volumeId === '') throw internal(`driver ${driver} created a volume without an id`)
  const { capacityBytes, volumeContext, volumeId, accessibleTopology } = volume
  if (volumeId.length > volumeIdLengthMax || capacityBytes < 0)
    throw internal(`driver ${driver} described a new volume with an id or size that cannot be right`)
  checkSize(driver, [volumeContext, accessibleTopology])
  return { capacityBytes, volumeContext, volumeId, accessibleTopology }
}

function checkSize(driver: string, value: unknown): void {
  if (JSON.stringify(value).length > contextBytesMax)
    throw internal(`driver ${driver} says more than ${contextBytesMax} bytes about a volume`)
}
