import type { DockerfileSource } from '#model/builds/dockerfile-error.js'
import type { Dockerfile, Stage } from '../dockerfile/dockerfile.js'
import type { CheckedStage } from '../dockerfile/lint/check-dockerfile.js'
import { findDescription } from '../dockerfile/lint/instruction-rules.js'
import type { StageNeed } from '../dockerfile/lint/stage-scope.js'
import { rangeOf } from '../dockerfile/lint/text-rules.js'
import { argWords, type BuildArgs } from '../dockerfile/build-args.js'
import { findStage, sourcesOf } from '../dockerfile/stage-plan.js'
import { alignedRows, locationOf, type CallAnswer } from './answer.js'

interface GlobalArg extends StageNeed {
  /** The ARGs in its default. */
  uses: readonly string[]
}

type Needs = [name: string, need: StageNeed][]

/** The ARGs, secrets and ssh agents that a target can take (`frontend.outline`). */
export function outline(
  dockerfile: Dockerfile,
  { text }: DockerfileSource,
  { stages, args }: { stages: readonly CheckedStage[]; args: BuildArgs },
  target: string | undefined,
): CallAnswer {
  const last =
    target === undefined ? stages.at(-1) : stages[findStage(dockerfile.stages, target, Infinity)?.index ?? -1]
  const globals = globalArgs(dockerfile, args)
  const found = {
    args: new Map<string, StageNeed>(),
    secrets: new Map<string, StageNeed>(),
    agents: new Map<string, StageNeed>(),
  }
  for (const { scope, used } of last ? belowFirst(last, stages, dockerfile) : []) {
    const names = new Set([...used, ...(scope?.args.keys() ?? [])])
    // The set grows while it is read: defaults of ARGs use others.
    for (const name of names) for (const one of globals.get(name)?.uses ?? []) names.add(one)
    for (const name of names) {
      const need = scope?.args.get(name) ?? globals.get(name)
      if (need && !found.args.has(name)) found.args.set(name, need)
    }
    for (const kind of ['secrets', 'agents'] as const)
      for (const [name, need] of scope?.[kind] ?? []) if (!found[kind].has(name)) found[kind].set(name, need)
  }
  const [ownArgs, secrets, agents] = [found.args, found.secrets, found.agents].map(sortByLine) as [Needs, Needs, Needs]
  const { name = '', from } = last?.stage ?? {}
  const { description } = findDescription(from?.comments ?? [], name)
  const head = [
    ['TARGET:', name === '' ? '(default)' : name],
    ...(description === undefined ? [] : [['DESCRIPTION:', description]]),
  ]
  const toRequiredRow = ([id, need]: Needs[number]): string[] => [id, need.required ? 'true' : '']
  const tables = [
    name === '' ? '' : alignedRows(head, 1),
    table(['BUILD ARG', 'VALUE', 'DESCRIPTION'], ownArgs, ([id, need]) => [
      id,
      need.value ?? '',
      need.description ?? '',
    ]),
    table(['SECRET', 'REQUIRED'], secrets, toRequiredRow),
    table(['SSH', 'REQUIRED'], agents, toRequiredRow),
  ]
  return {
    version: '1.0.0',
    json: {
      ...(name !== '' && { name }),
      ...(description !== undefined && { description }),
      ...(ownArgs.length > 0 && { args: ownArgs.map(jsonOf) }),
      ...(secrets.length > 0 && { secrets: secrets.map(jsonOf) }),
      ...(agents.length > 0 && { ssh: agents.map(jsonOf) }),
      sources: [Buffer.from(text).toString('base64')],
    },
    text: tables.flatMap((one) => (one === '' ? [] : [`${one}\n`])).join(''),
  }
}

function globalArgs({ globals, escape }: Dockerfile, args: BuildArgs): Map<string, GlobalArg> {
  const found = new Map<string, GlobalArg>()
  for (const instruction of globals)
    for (const { name, value = '' } of argWords(instruction.text, escape)) {
      const uses = [...value.matchAll(/\$\{?([A-Za-z_][A-Za-z0-9_]*)/g)].flatMap(([, one = '']) => one)
      const given = args.global(name)
      found.set(name, {
        lines: rangeOf(instruction),
        ...(given !== undefined && { value: given }),
        ...findDescription(instruction.comments, name),
        uses,
      })
    }
  return found
}

/** The stage, and then those that it needs. */
function belowFirst(first: CheckedStage, all: readonly CheckedStage[], { stages }: Dockerfile): Set<CheckedStage> {
  const found = new Set<CheckedStage>([first])
  // The set grows while it is read.
  for (const { stage, base } of found)
    for (const ref of [base, ...stage.instructions.flatMap(sourcesOf)]) {
      const needed: Stage | undefined = findStage(stages, ref, stage.index)
      const checked = needed && all[needed.index]
      if (checked) found.add(checked)
    }
  return found
}

function sortByLine(needs: ReadonlyMap<string, StageNeed>): Needs {
  return [...needs].sort(([, a], [, b]) => a.lines.first - b.lines.first)
}

function table(head: string[], needs: Needs, row: (need: Needs[number]) => string[]): string {
  return needs.length === 0 ? '' : alignedRows([head, ...needs.map(row)], 3)
}

function jsonOf([name, { lines, value, description, required }]: Needs[number]): unknown {
  return {
    name,
    ...(description !== undefined && { description }),
    ...(value !== undefined && value !== '' && { value }),
    ...(required === true && { required }),
    location: locationOf(lines),
  }
}
