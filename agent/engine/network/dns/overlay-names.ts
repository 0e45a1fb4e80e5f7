import type { NameScope } from './names.js'

/** A task that asks, and whose own names lead to itself first. */
export interface OwnNames {
  taskName: string
  /** In lower case. */
  names: readonly string[]
  addresses: readonly string[]
}

/** The names on overlay networks, most of which belong to other hosts. The engine's owner keeps them up to date. */
export interface OverlayNames {
  /** False after a start of the daemon, until the names of all networks are known. */
  readonly isComplete: boolean
  /** Undefined for a network whose names are unknown. `asker` is the address of the container that asks. */
  scopeOf(networkId: string, asker?: string, own?: OwnNames): NameScope | undefined
  /** Sets the function to call after each change. */
  watch(onChange: () => void): void
  /** The names of these networks as a record for `encodeRecord`, for the time when the daemon is away. */
  toRecord(networkIds: readonly string[]): object
  /** The names in a record of `toRecord`. Without a record there are none. */
  fromRecord(record: object | undefined): OverlayNames
}

/** For an engine without overlay networks. */
export const noOverlayNames: OverlayNames = {
  isComplete: false,
  scopeOf: () => undefined,
  watch: () => undefined,
  toRecord: () => ({}),
  fromRecord: () => noOverlayNames,
}
