import { invalid, kindOf, messageOf } from '#base/errors.js'
import { DockerfileError } from '#model/builds/dockerfile-error.js'
import type { Instruction, Stage } from './dockerfile.js'
import { mountSource } from './mount-options.js'

/** The stage for a name or number, among those before `before`. Of several with one name, the last counts. */
export function findStage(stages: readonly Stage[], ref: string, before: number): Stage | undefined {
  const name = ref.toLowerCase()
  return stages.findLast((stage) => stage.index < before && (stage.name === name || String(stage.index) === ref))
}

/**
 * The stage that `--from` names in an instruction of `stage`. Undefined if it names an image. A name in the Dockerfile
 * never means an image, so that a mistake does not copy a stranger's files: throws `invalid` for the stage itself and
 * for later ones.
 */
export function sourceStage(stages: readonly Stage[], ref: string, stage: Stage): Stage | undefined {
  const earlier = findStage(stages, ref, stage.index)
  if (earlier) return earlier
  const shown = stage.name ?? String(stage.index)
  const other = findStage(stages, ref, Infinity)
  if (other === stage)
    throw invalid(
      `invalid from flag value ${ref}: refers to current build stage (circular dependency detected on stage: ${shown})`,
    )
  if (other)
    throw invalid(
      `cannot copy from stage "${ref}", it needs to be defined before current stage ${JSON.stringify(shown)}`,
    )
  if (/^\d+$/.test(ref)) throw invalid(`invalid from flag value ${ref}: invalid stage index ${ref}`)
  return undefined
}

/** Adds the line of an instruction to its error. */
export function errorAtLine(thrown: unknown, { line, lastLine }: Instruction): Error {
  const message = `${messageOf(thrown)} (Dockerfile line ${line})`
  return new DockerfileError(kindOf(thrown), message, { first: line, last: lastLine }, { cause: thrown })
}

export interface PlanOptions {
  target?: string
  /** The name after FROM, with variables replaced. */
  baseOf: (stage: Stage) => string
  /** Whether a context that the client gives replaces the stage or image of this name. */
  isReplaced: (name: string) => boolean
  /** Build each stage up to the target, as Docker's classic builder does. */
  all?: boolean
}

/** The stages that the target needs, in order. Throws `invalid` for an unknown target, and for a wrong `--from`. */
export function neededStages(stages: readonly Stage[], { target, baseOf, isReplaced, all }: PlanOptions): Stage[] {
  const last = target === undefined ? stages.at(-1) : findStage(stages, target, Infinity)
  if (!last) throw invalid(`target stage ${JSON.stringify(target)} could not be found`)
  const stagesBelow = (stage: Stage): Stage[] => {
    const base = baseOf(stage)
    const copied = stage.instructions.flatMap((instruction) =>
      sourcesOf(instruction)
        .filter((ref) => !isReplaced(ref))
        .flatMap((ref) => {
          try {
            return sourceStage(stages, ref, stage) ?? []
          } catch (thrown) {
            throw errorAtLine(thrown, instruction)
          }
        }),
    )
    const below = isReplaced(base) ? undefined : findStage(stages, base, stage.index)
    return below ? [below, ...copied] : copied
  }
  const needed = new Set<Stage>()
  const todo = all ? stages.slice(0, last.index + 1) : [last]
  for (let stage = todo.pop(); stage; stage = todo.pop()) {
    if (needed.has(stage)) continue
    needed.add(stage)
    todo.push(...stagesBelow(stage))
  }
  return stages.filter((stage) => needed.has(stage))
}

/** The stages whose layers are in the image of a stage: itself, and those that it is based on. */
export function stagesOfImage(stages: readonly Stage[], stage: Stage | undefined, plan: PlanOptions): Stage[] {
  if (!stage) return []
  const base = plan.baseOf(stage)
  const below = plan.isReplaced(base) ? undefined : findStage(stages, base, stage.index)
  return [...stagesOfImage(stages, below, plan), stage]
}

/** The names in `--from` and in mounts. */
export function sourcesOf({ keyword, flags, mounts }: Instruction): string[] {
  const from = keyword === 'COPY' ? flags.get('from') : undefined
  return [from, ...mounts.map(mountSource)].flatMap((ref) => (ref === undefined || ref === '' ? [] : [ref]))
}
