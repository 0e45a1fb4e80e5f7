import type { Service } from '#compose/specification.js'
import type { DeviceRequest } from '#compose/values.js'
import { parseCdiDeviceName } from '#model/containers/cdi-device-name.js'
import { defined, nonEmpty } from './defined.js'

/** The fields that the API has alike for containers and for services. */

export function healthcheckOf(check: Service['healthcheck']) {
  if (!check) return undefined
  if (check.disable === true) return { Test: ['NONE'] }
  return defined({
    Test: check.test,
    Interval: check.interval,
    Timeout: check.timeout,
    Retries: check.retries,
    StartPeriod: check.start_period,
    StartInterval: check.start_interval,
  })
}

export function ulimitsOf({ ulimits = {} }: Service) {
  return nonEmpty(
    Object.entries(ulimits).map(([name, limit]) => {
      const { soft = 0, hard = 0 } = typeof limit === 'number' ? { soft: limit, hard: limit } : limit
      return { Name: name, Soft: soft, Hard: hard }
    }),
  )
}

/** The devices that a service names by path, and those that the host chooses by name or capability. */
export function devicesOf({ devices = [], gpus = [], deploy }: Service) {
  const isName = ({ source = '', target }: (typeof devices)[number]): boolean =>
    source === target && parseCdiDeviceName(source) !== undefined
  const named = devices.filter(isName).map(({ source = '' }) => source)
  return {
    Devices: nonEmpty(
      devices
        .filter((device) => !isName(device))
        .map(({ source = '', target = source, permissions = 'rwm' }) => ({
          PathOnHost: source,
          PathInContainer: target,
          CgroupPermissions: permissions,
        })),
    ),
    DeviceRequests: nonEmpty([
      ...(named.length > 0 ? [{ Driver: 'cdi', DeviceIDs: named }] : []),
      ...gpus.map((one) => deviceRequest({ ...one, capabilities: [...(one.capabilities ?? []), 'gpu'] })),
      ...(deploy?.resources?.reservations?.devices ?? []).map(deviceRequest),
    ]),
  }
}

function deviceRequest({ driver, count, device_ids: ids, capabilities = [], options }: DeviceRequest) {
  // Without a count or ids, all devices are meant.
  const number = count === undefined ? (ids ? undefined : -1) : count === 'all' ? -1 : Number(count)
  return {
    Capabilities: [capabilities],
    ...defined({ Driver: driver, Count: number, DeviceIDs: ids, Options: options }),
  }
}

export function blockLimitsOf(limits: Service['blkio_config']) {
  const rates = (list: readonly { path?: string; rate?: number }[] | undefined) =>
    list?.map(({ path = '', rate = 0 }) => ({ Path: path, Rate: rate }))
  return {
    BlkioWeight: limits?.weight,
    BlkioWeightDevice: limits?.weight_device?.map(({ path = '', weight = 0 }) => ({ Path: path, Weight: weight })),
    BlkioDeviceReadBps: rates(limits?.device_read_bps),
    BlkioDeviceReadIOps: rates(limits?.device_read_iops),
    BlkioDeviceWriteBps: rates(limits?.device_write_bps),
    BlkioDeviceWriteIOps: rates(limits?.device_write_iops),
  }
}
