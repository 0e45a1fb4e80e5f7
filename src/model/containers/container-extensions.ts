import { flag, int64, listOf, options, text, texts, type Kind } from '../schema/kinds.js'
import { field, message, type ModelOf } from '../schema/message.js'

/** Parts of a service's container that Docker's services lack. In JSON they look like the settings of a container. */

/** In the model, `gpu,nvidia` is one of several sets of capabilities that would do. */
const capabilitySets: Kind<string[], string[][]> = {
  ...texts,
  fromJson: (value, path) =>
    listOf(texts)
      .fromJson(value, path)
      .map((all) => all.join(',')),
  toJson: (sets) => sets.map((all) => all.split(',')),
}

/** Devices that the node chooses by what they can do, such as GPUs. */
export const deviceRequest = message('DeviceRequest', {
  driver: field(1, 'Driver', text),
  /** -1: all. */
  count: field(2, 'Count', int64),
  deviceIds: field(3, 'DeviceIDs', texts),
  capabilities: field(4, 'Capabilities', capabilitySets),
  options: field(5, 'Options', options),
})
export interface DeviceRequest extends ModelOf<typeof deviceRequest.fields> {}

/** A command that runs in the container after its start or before its stop. */
export const containerHook = message('ContainerHook', {
  command: field(1, 'Command', texts),
  user: field(2, 'User', text),
  privileged: field(3, 'Privileged', flag),
  dir: field(4, 'WorkingDir', text),
  /** NAME=value */
  env: field(5, 'Env', texts),
})
export interface ContainerHook extends ModelOf<typeof containerHook.fields> {}

const deviceRate = message('DeviceRate', { path: field(1, 'Path', text), rate: field(2, 'Rate', int64) })
const deviceWeight = message('DeviceWeight', { path: field(1, 'Path', text), weight: field(2, 'Weight', int64) })

/** Limits of reading from and writing to block devices. */
export const blockLimits = message('BlockLimits', {
  weight: field(1, 'BlkioWeight', int64),
  weightDevice: field(2, 'BlkioWeightDevice', listOf(deviceWeight)),
  readBps: field(3, 'BlkioDeviceReadBps', listOf(deviceRate)),
  readIops: field(4, 'BlkioDeviceReadIOps', listOf(deviceRate)),
  writeBps: field(5, 'BlkioDeviceWriteBps', listOf(deviceRate)),
  writeIops: field(6, 'BlkioDeviceWriteIOps', listOf(deviceRate)),
})
