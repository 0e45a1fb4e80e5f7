import { invalid } from '#base/errors.js'
import { flag, type FlagValues } from '#base/flags.js'
import type { ClusterVolumeSpec, Topology } from '#model/engine-api/volume.js'
import { pairsOf } from '../../options/key-value.js'

export const availabilities = ['active', 'pause', 'drain'] as const
export const availabilityHelp = 'Whether tasks may use the CSI volume ("active", "pause", "drain")'

/** Any of these creates a cluster volume. */
export const clusterFlags = {
  availability: flag.string(availabilityHelp, { default: 'active' }),
  group: flag.string('Group of interchangeable CSI volumes that it belongs to'),
  'limit-bytes': flag.bytes('Most space that the CSI volume may have'),
  'required-bytes': flag.bytes('Least space that the CSI volume must have'),
  scope: flag.string('Whether one node at a time can use the CSI volume, or several ("single", "multi")', {
    default: 'single',
  }),
  secret: flag.list('Hand a secret of the swarm to the CSI driver, as KEY=SECRET', { valueName: 'map' }),
  sharing: flag.string('How tasks may share the CSI volume ("none", "readonly", "onewriter", "all")', {
    default: 'none',
  }),
  'topology-preferred': flag.list('Where the CSI volume should be if possible, such as zone=a'),
  'topology-required': flag.list('Where the CSI volume has to be reachable, such as zone=a'),
  type: flag.string('Whether the CSI volume is a file system or a device ("mount", "block")', { default: 'block' }),
}

/** Throws `invalid` unless the value is one of the words. */
export function choice<const T extends string>(name: string, value: string, words: readonly T[]): T {
  const found = words.find((word) => word === value)
  if (found !== undefined) return found
  throw invalid(`invalid value for --${name}: ${JSON.stringify(value)}: use ${words.join(', ')}`)
}

/** `region=eu,zone=a` for each place. */
const topologiesOf = (name: string, given: readonly string[]): Topology[] =>
  given.map((text) => ({ Segments: pairsOf(text.split(','), name) }))

/** The spec for the flags of `volume create`. Throws `invalid`. */
export function clusterSpecOf(flags: FlagValues<typeof clusterFlags>): ClusterVolumeSpec {
  const type = choice('type', flags.type, ['mount', 'block'])
  const secrets = Object.entries(pairsOf(flags.secret, 'secret')).sort(([a], [b]) => (a < b ? -1 : 1))
  return {
    Group: flags.group ?? '',
    AccessMode: {
      Scope: choice('scope', flags.scope, ['single', 'multi']),
      Sharing: choice('sharing', flags.sharing, ['none', 'readonly', 'onewriter', 'all']),
      ...(type === 'mount' ? { MountVolume: {} } : { BlockVolume: {} }),
    },
    Availability: choice('availability', flags.availability, availabilities),
    CapacityRange: { RequiredBytes: flags['required-bytes'] ?? 0, LimitBytes: flags['limit-bytes'] ?? 0 },
    Secrets: secrets.map(([Key, Secret]) => ({ Key, Secret })),
    AccessibilityRequirements: {
      Requisite: topologiesOf('topology-required', flags['topology-required']),
      Preferred: topologiesOf('topology-preferred', flags['topology-preferred']),
    },
  }
}
