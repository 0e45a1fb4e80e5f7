import { joinWords } from '#base/words.js'
import type { Service } from '#compose/specification.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { deepEqual } from '#model/schema/equality.js'
import { imageLabel } from '../names.js'

/** The options in `PATH:OPTIONS`, except a size in bytes, for which a mount has a field of its own. */
export function listTmpfsOptions(text: string): string[] {
  const options = /:(.*)/s.exec(text)?.[1]?.split(',') ?? []
  return options.filter((option) => !/^(defaults|size=.*[^%])?$/.test(option))
}

/**
 * Gives each mount of `tmpfs` its options, and at least `rw`. So a mount without any is from a release that has dropped
 * them, and it gets them only when its tasks are replaced anyway. Returns a sentence for each one that waits for that.
 */
export function passTmpfsOptions(
  spec: ServiceSpec,
  { tmpfs = [] }: Service,
  present: ServiceSpec | undefined,
): string[] {
  return tmpfs.flatMap((text) => {
    const target = text.split(':', 1)[0] ?? ''
    const [mount, old] = [spec, present].map((one) =>
      one?.TaskTemplate?.ContainerSpec?.Mounts?.find(({ Type, Target }) => Type === 'tmpfs' && Target === target),
    )
    if (!mount) return []
    const options = listTmpfsOptions(text)
    const isOld = old && !old.TmpfsOptions?.Options?.length && !old.TmpfsOptions?.Mode
    if (isOld && present && deepEqual(outlineOf(spec), outlineOf(present)))
      return options.length === 0
        ? []
        : `${spec.Name} gets the options of its tmpfs ${target} with its next image or variable. To get them now, run "skep service update --mount-rm ${joinWords([target])} ${spec.Name}" and deploy again`
    const given = options.length > 0 ? options : ['rw']
    mount.TmpfsOptions = { ...mount.TmpfsOptions, Options: given.map((option) => option.split(/=(.*)/s).slice(0, 2)) }
    return []
  })
}

/** The parts of a spec that the managers store as they are sent, and whose change replaces the tasks. */
function outlineOf({ Labels: labels, TaskTemplate: task }: ServiceSpec): unknown[] {
  const { Env: env = [], Command: command = [], Args: args = [] } = task?.ContainerSpec ?? {}
  return [labels?.[imageLabel], env.toSorted(), command, args]
}
