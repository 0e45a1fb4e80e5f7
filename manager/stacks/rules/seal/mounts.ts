import type { MountSpec } from '#model/containers/container-spec.js'
import { boundPathOfMount } from '#model/data/bound-paths.js'
import { shortName, stackLabel } from '#model/stacks/stack.js'
import { fields, ifSet, keep, type Rule, type SealContext } from './field-rules.js'
import { sealLabels } from './labels.js'

/** Any other path may be a socket or hold one, and a read-only mount does not keep a program from connecting to that. */
const timeZonePath = /^\/(etc\/(localtime|timezone)|usr\/share\/zoneinfo(\/[\w+-]+)*)$/

/** The name of a service begins with its stack's, and so does that of such a volume. */
const namedAfterService = /^\{\{\s*\.Service\.Name\s*\}\}/

/** Other options, such as `bind`, can make it another kind of mount. */
export const safeTmpfsOption = /^(r[ow]|(no)?(exec|suid|atime)|nodev|(size|mode|uid|gid|nr_inodes)=\w+%?)$/

/** `sealSource` has decided the type and the source. */
const sealOptions = fields<MountSpec>({
  type: keep,
  source: keep,
  target: keep,
  readOnly: keep,
  consistency: keep,
  bind: () => undefined,
  volume: ifSet(
    fields<NonNullable<MountSpec['volume']>>({
      noCopy: keep,
      labels: (labels, context) => ({ ...sealLabels(labels, context), [stackLabel]: context.stack }),
      subpath: keep,
      driver: () => undefined,
    }),
  ),
  tmpfs: ifSet(
    fields<NonNullable<MountSpec['tmpfs']>>({
      sizeBytes: keep,
      mode: keep,
      options: (options) => options.filter((option) => safeTmpfsOption.test(option)),
    }),
  ),
  image: keep,
})

export const sealMounts: Rule<MountSpec[]> = (mounts, context) =>
  mounts.flatMap((mount) => sealSource(mount, context) ?? []).map((mount) => sealOptions(mount, context))

function sealSource(mount: MountSpec, context: SealContext): MountSpec | undefined {
  const { type, source } = mount
  if (type === 'tmpfs' || type === 'image') return mount
  if (type === 'volume' || type === 'cluster') return toOwnVolume(mount, context)
  if (type === 'bind' && timeZonePath.test(source)) return { ...mount, readOnly: true }
  context.lose(`the host's ${source}`)
  return undefined
}

/** A name does not prove whose volume it is, so the node also checks the volume's label. */
function toOwnVolume(mount: MountSpec, context: SealContext): MountSpec {
  const { stack, original } = context
  const { volume = { noCopy: false, labels: {}, subpath: '' } } = mount
  const { name: driver = '', options = {} } = volume.driver ?? {}
  const isOwn = mount.source === '' || mount.source.startsWith(`${stack}_`) || namedAfterService.test(mount.source)
  const name = isOwn ? mount.source : `${stack}_${shortName(original, mount.source)}`
  const isRemote = mount.type === 'cluster' || !['', 'local'].includes(driver) || 'device' in options
  if (isRemote) context.lose(`the data of ${boundPathOfMount(mount) ?? `the remote volume at ${mount.target}`}`)
  else if (!isOwn) context.lose(`the volume ${mount.source} (it gets ${name})`)
  return {
    ...mount,
    type: 'volume',
    // A group of cluster volumes is written as `group:NAME`.
    source: mount.type === 'cluster' ? name.replace(':', '-') : name,
    // The empty volume that replaces a remote one has no subdirectories.
    volume: isRemote ? { ...volume, subpath: '' } : volume,
  }
}
