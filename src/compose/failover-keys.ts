/* The key `x-failover` of a file and of its volumes. It becomes labels whose change restarts no task. */
import { CopyLabel } from '#model/data/copy-labels.js'
import type { FailoverMode } from '#model/data/failover.js'
import { failoverSettings } from '#model/settings/failover-settings.js'
import { ignoredKey, type IgnoredKey } from './ignored-key.js'
import { anyType, volumeBackup, withServiceLabels } from './backup-keys.js'
import { mistakeAt } from './key-places.js'
import type { Shape } from './shapes.js'
import type { ComposeFile, Volume } from './specification.js'

export const stackFailover: Shape<unknown> = {
  ...volumeBackup,
  schema: () => ({
    description:
      'With true, the stack fails over to its standby copy by itself. With manual, it waits for a command. With false, it has no such copy.',
    type: anyType,
  }),
}

export const volumeFailover: Shape<unknown> = {
  ...volumeBackup,
  schema: () => ({ description: 'With false, the volume has no standby copy.', type: anyType }),
}

/** The file with the labels for which its keys `x-failover` stand. Throws `invalid` for a wrong value. */
export function withFailoverLabels<File extends ComposeFile>(file: File): File {
  const mode = readMode(file['x-failover'], 'x-failover', 'true, manual or false')
  const volumes = Object.entries(file.volumes ?? {})
  const leftOut = volumes.flatMap(([name, volume]) => (isLeftOut(name, volume) ? name : []))
  if (mode === undefined && leftOut.length === 0) return file
  const labelled = mode ? withServiceLabels(file, () => ({ [failoverSettings.mode.label]: mode })) : file
  const isOn = mode === 'auto' || mode === 'manual'
  const counted = volumes.map(([name, volume]) => {
    const isOff = leftOut.includes(name)
    return [name, isOn || isOff ? withCopies(volume, isOff) : volume] as const
  })
  return { ...labelled, ...(file.volumes && { volumes: Object.fromEntries(counted) }) }
}

/** A sentence for each `x-failover` that seems to be meant for skep, and has no effect. */
export function explainIgnoredFailoverKeys({ 'x-failover': given, volumes = {} }: ComposeFile): IgnoredKey[] {
  const isData = (value: unknown): boolean => typeof value === 'object' && value !== null
  return [
    ...(isData(given) ? [ignoredKey('x-failover', ': write true, manual or false')] : []),
    ...Object.entries(volumes).flatMap(([name, volume]) => {
      const value = volume?.['x-failover']
      if (isData(value)) return ignoredKey(`volumes.${name}.x-failover`, ': write false, or remove it')
      return modeOf(value) === 'auto' && (modeOf(given) ?? 'off') === 'off'
        ? ignoredKey(`volumes.${name}.x-failover`, '. Did you mean x-failover at the top of the file?')
        : []
    }),
  ]
}

function isLeftOut(name: string, volume: Volume | null | undefined): boolean {
  const where = `volumes.${name}.x-failover`
  const mode = readMode(volume?.['x-failover'], where, 'false, or remove it')
  if (mode === 'manual')
    throw mistakeAt(where, `it can only leave the volume out: use the label ${CopyLabel.promote}=manual`)
  if (mode === 'off' && volume?.labels?.[CopyLabel.copies] === '2')
    throw mistakeAt(`volumes.${name}`, `x-failover and the label ${CopyLabel.copies} differ: keep one of them`)
  return mode === 'off'
}

/** A volume opts out with one copy. The other labels of a standby copy are valid only with the number of copies. */
function withCopies<Given extends Volume | null | undefined>(volume: Given, isOff: boolean): Given {
  const labels = volume?.labels ?? {}
  if (CopyLabel.copies in labels || !(isOff || CopyLabel.every in labels || CopyLabel.promote in labels)) return volume
  return { ...volume, labels: { ...labels, [CopyLabel.copies]: isOff ? '1' : '2' } }
}

/** A list or a mapping is the user's own data, such as an anchor. An empty value, as from an unset variable, says nothing. */
function readMode(value: unknown, where: string, choices: string): FailoverMode | 'off' | undefined {
  if (value === undefined || value === '' || typeof value === 'object') return undefined
  const mode = modeOf(value)
  if (mode === undefined) throw mistakeAt(where, `invalid value ${JSON.stringify(value)}: write ${choices}`)
  return mode
}

function modeOf(value: unknown): FailoverMode | 'off' | undefined {
  const text = typeof value === 'string' || typeof value === 'boolean' ? String(value) : ''
  if (/^(true|on|yes|auto)$/i.test(text)) return 'auto'
  if (/^(false|off|no)$/i.test(text)) return 'off'
  return /^manual$/i.test(text) ? 'manual' : undefined
}
