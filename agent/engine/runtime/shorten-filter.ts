import { must } from '#base/assert.js'
import { Code, type Instruction } from './classic-bpf.js'

/** An instruction with its successors: none after a return, two after a comparison (true first), else one. */
interface Step {
  code: number
  operand: number
  next: Step[]
}

/** All values from `first` up to the next range lead to `target`. */
interface Range {
  first: number
  target: Step
}

/** The low bits of a code are its class. */
const classMask = 0x07
/** Shorter lists are as fast as a search. */
const listedMin = 8
/** A comparison has one byte for each of its jumps. */
const skippedMax = 255
const valueMax = 0xffff_ffff

/**
 * Returns a program with the same results, in which each long list of comparisons with single values is a binary search
 * among ranges. Returns `program` itself if that is not shorter, or needs longer jumps than there are.
 *
 * libseccomp compares a call's number with each allowed one: "0? 1? 2? 3? 5?" becomes "below 4? else 5?". For each
 * process that gets the filter, the kernel translates it to machine code and tries it with every number, which takes
 * a quarter of the runtime's time.
 */
export function shortenFilter(program: readonly Instruction[]): readonly Instruction[] {
  const steps = toSteps(program)
  const reached = new Set(steps.slice(0, 1))
  const kept: Step[] = []
  // Jumps only lead forward, so a step's predecessors are all known when it is visited.
  for (const step of steps) {
    if (!reached.has(step)) continue
    for (const one of searchFor(step) ?? [step]) {
      kept.push(one)
      for (const next of one.next) reached.add(next)
    }
  }
  const shorter = toInstructions(kept)
  const fits = shorter.every(([, ifTrue, ifFalse]) => Math.max(ifTrue, ifFalse) <= skippedMax)
  return fits && shorter.length < program.length ? shorter : program
}

function toSteps(program: readonly Instruction[]): Step[] {
  const steps = program.map(([code, , , operand]): Step => ({ code, operand, next: [] }))
  for (const [at, [code, ifTrue, ifFalse, operand]] of program.entries()) {
    const kind = code & classMask
    const skipped =
      kind === Code.return ? [] : code === Code.jump ? [operand] : kind === Code.jump ? [ifTrue, ifFalse] : [0]
    const step = must(steps[at], 'each instruction has a step')
    step.next = skipped.map((count) => must(steps[at + 1 + count], 'a filter does not run past its end'))
  }
  return steps
}

function toInstructions(steps: readonly Step[]): Instruction[] {
  const stepIndexes = new Map(steps.map((step, at) => [step, at]))
  return steps.map(({ code, operand, next }, at) => {
    const [ifTrue = 0, ifFalse = 0] = next.map((step) => must(stepIndexes.get(step), 'reached steps are kept') - at - 1)
    return code === Code.jump ? [code, 0, 0, ifTrue] : [code, ifTrue, ifFalse, operand]
  })
}

/** The steps that replace the list which begins at `head`. The first is `head`, changed. Undefined without a list. */
function searchFor(head: Step): Step[] | undefined {
  const targets = new Map<number, Step>()
  let otherwise = head
  while (otherwise.code === Code.jumpEqual) {
    const [ifTrue, ifFalse] = otherwise.next as [Step, Step]
    if (!targets.has(otherwise.operand)) targets.set(otherwise.operand, pastJumps(ifTrue))
    otherwise = pastJumps(ifFalse)
  }
  if (targets.size < listedMin) return undefined

  // The search ends at steps right behind it, because the real targets may be too far for a comparison.
  const exits = new Map<Step | string, Step>()
  const exitTo = (target: Step): Step => {
    const key = target.code === Code.return ? `return ${target.operand}` : target
    const exit = exits.get(key) ?? (key === target ? { code: Code.jump, operand: 0, next: [target] } : { ...target })
    exits.set(key, exit)
    return exit
  }
  const bounds = new Set([0, ...[...targets.keys()].flatMap((value) => [value, Math.min(value + 1, valueMax)])])
  const ranges = [...bounds]
    .sort((a, b) => a - b)
    .map((first): Range => ({ first, target: exitTo(targets.get(first) ?? otherwise) }))
    .filter(({ target }, at, all) => target !== all[at - 1]?.target)

  const comparisons: Step[] = []
  const search = (among: readonly Range[]): Step => {
    const middle = among.length >> 1
    const { first, target } = must(among[middle], 'every value is in a range')
    if (middle === 0) return target
    const step: Step = { code: Code.jumpGreaterEqual, operand: first, next: [] }
    comparisons.push(step)
    step.next = [search(among.slice(middle)), search(among.slice(0, middle))]
    return step
  }
  search(ranges)
  const [root, ...others] = [...comparisons, ...exits.values()]
  return [Object.assign(head, root), ...others]
}

function pastJumps(step: Step): Step {
  while (step.code === Code.jump) [step] = step.next as [Step]
  return step
}
