import type { LineRange } from '#model/builds/dockerfile-error.js'
import type { Dockerfile, Instruction } from '../dockerfile.js'
import { argWords } from '../build-args.js'
import type { Linter } from './linter.js'
import {
  consistentInstructionCasing,
  duplicateStageName,
  fromAsCasing,
  invalidDefinitionDescription,
  maintainerDeprecated,
  noEmptyContinuation,
  reservedStageName,
  stageNameCasing,
} from './rules.js'

const reservedNames = new Set(['context', 'scratch'])

/** Checks what needs no values of variables. The warnings have BuildKit's order. */
export function checkText({ globals, stages, escape }: Dockerfile, linter: Linter): void {
  const all = [...globals, ...stages.flatMap(({ from, instructions }) => [from, ...instructions])]
  for (const { emptyLineBefore: line } of all)
    if (line !== undefined) linter.report(noEmptyContinuation, { first: line, last: line })
  for (const one of all) checkInstruction(one, escape, linter.withCheckComments(one.comments))

  const seen = new Set<string>()
  for (const { name, from } of stages) {
    if (name === undefined) continue
    if (reservedNames.has(name)) linter.report(reservedStageName, rangeOf(from), name)
    if (seen.has(name)) linter.report(duplicateStageName, rangeOf(from), name)
    seen.add(name)
  }
  checkCasing(all.slice(globals.length), linter)
}

/** The lines of an instruction. */
export function rangeOf({ line, lastLine }: Pick<Instruction, 'line' | 'lastLine'>): LineRange {
  return { first: line, last: lastLine }
}

function checkInstruction(instruction: Instruction, escape: string, linter: Linter): void {
  const { keyword, word, text } = instruction
  const range = rangeOf(instruction)
  if (keyword === 'MAINTAINER') linter.report(maintainerDeprecated, range)
  if (keyword === 'ARG')
    checkDescription(
      instruction,
      argWords(text, escape).map(({ name }) => name),
      linter,
    )
  if (keyword !== 'FROM') return
  const [, as, name] = text.split(/\s+/)
  if (as === undefined || name === undefined) return
  if (name !== name.toLowerCase()) linter.report(stageNameCasing, range, name)
  const isLower = word === word.toLowerCase()
  // The casing of the word itself has a rule of its own.
  if ((isLower || word === word.toUpperCase()) && as !== (isLower ? as.toLowerCase() : as.toUpperCase()))
    linter.report(fromAsCasing, range, word, as)
  checkDescription(instruction, [name.toLowerCase()], linter)
}

/** The last comment above a stage or ARG describes it. */
function checkDescription(instruction: Instruction, names: readonly string[], linter: Linter): void {
  const [first = ''] = instruction.comments.at(-1)?.split(' ') ?? []
  if (first === '' || names.includes(first)) return
  const example = names.length > 1 ? '<arg_key>' : (names[0] ?? '')
  linter.report(invalidDefinitionDescription, rangeOf(instruction), instruction.keyword, example)
}

function checkCasing(instructions: readonly Instruction[], linter: Linter): void {
  const count = (changed: (word: string) => string): number =>
    instructions.filter(({ word }) => word === changed(word)).length
  const isLower = count((word) => word.toLowerCase()) > count((word) => word.toUpperCase())
  for (const one of instructions) {
    const { word } = one
    if (word !== (isLower ? word.toLowerCase() : word.toUpperCase()))
      linter.report(consistentInstructionCasing, rangeOf(one), word, isLower ? 'lowercase' : 'uppercase')
  }
}
