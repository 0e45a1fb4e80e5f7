import { invalid } from '#base/errors.js'
import { checkVolumeName, cleanPath, defaultMode, plan, propagations, type PlannedMount } from './planned-mount.js'

/**
 * The words of a mount's mode, of which one of each kind may be given. Labels (SELinux) and consistency (virtual
 * machines) have no effect here.
 */
const modeWords = {
  access: ['ro', 'rw', 'readonly'],
  label: ['z', 'Z'],
  propagation: propagations,
  copy: ['nocopy'],
  consistency: ['cached', 'delegated', 'consistent'],
}
type Mode = Partial<Record<keyof typeof modeWords, string>>

/** Parses `ro,z`. Throws `invalid`. */
export function parseMode(text: string): Mode {
  const mode: Mode = {}
  const kinds = Object.keys(modeWords) as (keyof Mode)[]
  for (const word of text.split(',').filter((one) => one !== '')) {
    const kind = kinds.find((one) => modeWords[one].includes(word))
    if (kind === undefined || mode[kind] !== undefined) throw invalid(`invalid mode: ${text}`)
    mode[kind] = word
  }
  return mode
}

/**
 * Parses one of `HostConfig.Binds`: `source:target[:mode]`. The source is a path or a volume's name, or missing for an
 * anonymous volume. Throws `invalid`.
 */
export function parseBind(bind: string, volumeDriver?: string): PlannedMount {
  const refuse = (reason: string): Error => invalid(`invalid volume specification: '${bind}'${reason}`)
  const foreignFieldError = (type: string, field: string): Error =>
    refuse(`: invalid mount config for type "${type}": field ${field} must not be specified`)
  const parts = bind.split(':')
  const [source, target, text = ''] = parts.length === 1 ? [undefined, parts[0]] : parts
  if (parts.length > 3 || !target || source === '') throw refuse('')
  if (!target.startsWith('/')) throw refuse(`: invalid mount path: '${target}' mount path must be absolute`)
  const { access = 'rw', propagation, copy } = parseMode(text)
  const readWrite = access === 'rw'
  const common = { destination: target, mode: text, readWrite, recursiveReadOnly: !readWrite }
  if (source?.startsWith('/')) {
    if (copy !== undefined) throw foreignFieldError('bind', 'VolumeOptions')
    const path = { source: cleanPath(source), createSource: true }
    return plan({ ...common, ...path, type: 'bind', ...(propagation !== undefined && { propagation }) })
  }
  if (propagation !== undefined) throw foreignFieldError('volume', 'BindOptions')
  if (source !== undefined) checkVolumeName(source)
  return plan({
    ...common,
    mode: text || defaultMode(volumeDriver),
    type: 'volume',
    anonymous: source === undefined,
    copyUp: copy === undefined,
    volume: { ...(source !== undefined && { name: source }), ...(volumeDriver && { driver: volumeDriver }) },
  })
}
