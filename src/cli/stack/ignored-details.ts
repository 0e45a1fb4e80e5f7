/* Options that have an effect only beside certain others, such as those of a bind on a mount that is a volume. */
import type { VolumeMount } from '#compose/mounts.js'
import { listTmpfsOptions } from './compose-rule/tmpfs.js'
import type { StackFile } from './load.js'
import { externalName } from './names.js'

type Ignored = [option: string, reason: string]

const mountSections = ['bind', 'volume', 'tmpfs', 'image'] as const

export function unusedMountOptions({ services, localBinds }: StackFile, hasDefaults: boolean): Ignored[] {
  // The paths of a project become images and volumes, which need no new label.
  const needsLabel = ({ type, source = '' }: VolumeMount): boolean =>
    !hasDefaults || (type === 'bind' && (localBinds.get(source) ?? '~').startsWith('~'))
  return Object.values(services).flatMap(({ volumes = [], tmpfs = [] }): Ignored[] => [
    ...volumes.flatMap(unusedSections),
    ...volumes.flatMap((mount): Ignored[] =>
      mount.bind?.selinux !== undefined && needsLabel(mount) ? [['volumes.bind.selinux', '']] : [],
    ),
    ...tmpfs.flatMap((text): Ignored[] =>
      !hasDefaults && listTmpfsOptions(text).length > 0
        ? [['tmpfs options', 'only the size applies, because the stack lacks the defaults of the deploy command']]
        : [],
    ),
  ])
}

function unusedSections(mount: VolumeMount): Ignored[] {
  const { type = 'volume', source, volume } = mount
  const ofOtherTypes = mountSections
    .filter((section) => section !== type)
    .flatMap((section) => Object.keys(mount[section] ?? {}).map((key) => `${section}.${key}`))
    .filter((option) => option !== 'bind.selinux' && !option.includes('.x-'))
    .map((option): Ignored => [`volumes.${option}`, `it is not for a mount of the type ${type}`])
  const isUnlabelled = type === 'volume' && source === undefined && volume?.labels !== undefined
  return isUnlabelled ? [...ofOtherTypes, ['volumes.volume.labels', 'give the volume a name']] : ofOtherTypes
}

/** The settings of networks, volumes, secrets and configs that nothing reads. */
export function unusedObjectOptions(file: StackFile): Ignored[] {
  return (['networks', 'volumes', 'secrets', 'configs'] as const).flatMap((kind) =>
    Object.entries(file[kind] ?? {}).flatMap(([name, object]): Ignored[] => {
      const keys = Object.keys(object ?? {})
      // The settings in a volume's labels belong to the services that mount it.
      const hasOnlySettings =
        kind === 'volumes' && Object.keys(object?.labels ?? {}).every((one) => /^skep[._-]/i.test(one))
      if (externalName(object, name) !== undefined)
        return keys
          .filter((key) => !/^(name|external|x-.*)$/.test(key) && !(hasOnlySettings && key === 'labels'))
          .map((key) => [`${kind}.${name}.${key}`, 'it is external, and stays as it was created'])
      const isFile = kind === 'secrets' || kind === 'configs'
      return isFile && keys.includes('driver_opts') && !keys.includes('driver')
        ? [[`${kind}.${name}.driver_opts`, 'it has no driver']]
        : []
    }),
  )
}
