import type { StepEvent } from '#model/engine-api/build.js'
import { canonicalName, parseReference, withDefaultTag } from '#model/images/image-reference.js'
import type { Emit } from '../build-options.js'
import type { Instruction, Stage } from '../dockerfile/dockerfile.js'

/** Instructions that BuildKit shows as steps. The others only change the configuration, which takes no time. */
const shownKeywords = new Set(['RUN', 'COPY', 'ADD', 'WORKDIR'])

/** Names the steps of a stage like BuildKit: `[builder 2/5] RUN make`. */
export class StepNames {
  private readonly prefix: string
  private readonly total: number
  private count = 0

  /** `platform` is part of the names if the build has several. */
  constructor(
    stage: Stage,
    { stages, fromImage, platform }: { stages: number; fromImage: boolean; platform?: string | undefined },
  ) {
    const name = stage.name ?? (stages > 1 ? `stage-${stage.index}` : undefined)
    this.prefix = [platform, name].flatMap((word) => (word === undefined ? [] : [`${word} `])).join('')
    this.total = stage.instructions.filter(isShown).length + (fromImage ? 1 : 0)
  }

  /** The name of the stage's first step: to get its base image. */
  from(image: string): string {
    return this.next(`FROM ${fullName(image)}`)
  }

  /** Undefined if the instruction is not shown. */
  instruction(instruction: Instruction): string | undefined {
    return isShown(instruction) ? this.next(instruction.original) : undefined
  }

  private next(text: string): string {
    const index = String(++this.count).padStart(String(this.total).length)
    return `[${this.prefix}${index}/${this.total}] ${text}`
  }
}

/** The name of a trigger, which is not counted, because the base image has it. */
export function triggerName(instruction: Instruction): string | undefined {
  return isShown(instruction) ? `ONBUILD ${instruction.original}` : undefined
}

function isShown({ keyword }: Instruction): boolean {
  return shownKeywords.has(keyword)
}

/** With registry and tag. Other texts, such as ids, stay as they are. */
function fullName(image: string): string {
  try {
    return canonicalName(withDefaultTag(parseReference(image)))
  } catch {
    return image
  }
}

/** Adds the lane to all messages. */
export function laneOutput(emit: Emit, lane: string): Emit {
  return (message) => emit({ ...message, step: { ...message.step, lane } })
}

/** Removes what the classic format does not have. */
export function classicOutput(emit: Emit): Emit {
  return ({ step, ...message }) => (step && Object.keys(message).length === 0 ? Promise.resolve() : emit(message))
}

/** Events of the current lane, which `laneOutput` fills in. */
export function stepEvent(event: Omit<StepEvent, 'lane'>): { step: StepEvent } {
  return { step: { lane: '', ...event } }
}
