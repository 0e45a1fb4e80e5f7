import type { Service } from '#compose/specification.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'

/** The options in `PATH:OPTIONS`, except a size in bytes, for which a mount has a field of its own. */
export function listTmpfsOptions(text: string): string[] {
  const options = /:(.*)/s.exec(text)?.[1]?.split(',') ?? []
  return options.filter((option) => !/^(defaults|size=.*[^%])?$/.test(option))
}

/** Gives each mount of `tmpfs` its options, or else `rw`. */
export function passTmpfsOptions(spec: ServiceSpec, { tmpfs = [] }: Service): void {
  const mounts = spec.TaskTemplate?.ContainerSpec?.Mounts ?? []
  for (const text of tmpfs) {
    const mount = mounts.find(({ Type, Target }) => Type === 'tmpfs' && Target === text.split(':', 1)[0])
    if (!mount) continue
    const options = listTmpfsOptions(text)
    const given = options.length > 0 ? options : ['rw']
    mount.TmpfsOptions = { ...mount.TmpfsOptions, Options: given.map((option) => option.split(/=(.*)/s).slice(0, 2)) }
  }
}
