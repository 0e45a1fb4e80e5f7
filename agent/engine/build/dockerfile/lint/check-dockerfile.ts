import { invalid } from '#base/errors.js'
import type { BuildWarning } from '#model/builds/build-warning.js'
import { formatPlatform, parsePlatform, usualPlatform, type Platform } from '../../../image/descriptor.js'
import type { ImageConfigFile } from '../../../image/manifest.js'
import { parseReference } from '#model/images/image-reference.js'
import { defaultPath } from '../../../runtime/bundle/process.js'
import { argWords, BuildArgs } from '../build-args.js'
import { parseTrigger, type Dockerfile, type Instruction, type Stage } from '../dockerfile.js'
import { imageName, type NamedContexts } from '../../context/named-contexts.js'
import { similarWordHint } from '../similar-word.js'
import { errorAtLine, findStage, neededStages } from '../stage-plan.js'
import { ignoredFiles, InstructionCheck, type InstructionSurroundings } from './instruction-rules.js'
import { Linter, parseCheckOptions } from './linter.js'
import {
  fromPlatformFlagConstDisallowed,
  invalidBaseImagePlatform,
  invalidDefaultArgInFrom,
  redundantTargetPlatform,
  undefinedArgInFrom,
} from './rules.js'
import { expandWord, StageScope, type ExpandedWord } from './stage-scope.js'
import { checkText, rangeOf } from './text-rules.js'

/** The option of a build that replaces `# check=`. */
const checkArg = 'BUILDKIT_DOCKERFILE_CHECK'

/** The build that a Dockerfile is checked for. */
export interface CheckedBuild {
  args: Readonly<Record<string, string | null>>
  platform: Platform
  /** By default, the last stage. */
  target?: string
  /** Check also stages that the target does not need. */
  allStages: boolean
  named: NamedContexts
  /** The text of the `.dockerignore`. */
  ignored: string
  /** The configuration of a base image. Undefined if it is not known: then its variables are not missed. */
  imageOf: (name: string, platform: string | undefined) => Promise<ImageConfigFile | undefined>
}

/** A stage with what its FROM means. */
export interface CheckedStage {
  stage: Stage
  /** The image or stage after FROM, with variables replaced. */
  base: string
  platform: string | undefined
  /** The ARGs that FROM uses. */
  used: ReadonlySet<string>
  /** Its settings after its last instruction. Undefined for a stage that was not checked. */
  scope?: StageScope
}

/** A Dockerfile's warnings by the rules of BuildKit's linter. */
export class DockerfileCheck {
  private readonly linter: Linter
  /** Whether something could not be checked, because a base image is not here. */
  isComplete = true

  /** Throws `invalid` for wrong options of the linter. */
  constructor(
    private readonly dockerfile: Dockerfile,
    private readonly build: CheckedBuild,
  ) {
    const given = build.args[checkArg]
    // BuildKit reads the directive up to the first space.
    const text = given ?? dockerfile.check?.split(' ')[0] ?? ''
    try {
      this.linter = new Linter(parseCheckOptions(text))
    } catch (thrown) {
      const what = given === undefined || given === null ? 'check options' : `build-arg:${checkArg}`
      throw invalid(`failed to parse ${what}: ${thrown instanceof Error ? thrown.message : ''}`, thrown)
    }
  }

  /** Whether warnings fail the build. */
  get isStrict(): boolean {
    return this.linter.isStrict
  }

  get warnings(): readonly BuildWarning[] {
    return this.linter.found
  }

  /** Throws `invalid` if warnings are to fail the build. */
  requireNone(): void {
    this.linter.requireNone()
  }

  /**
   * Throws `invalid` for mistakes that the build fails for, after the warnings before them. Returns all stages, and the
   * global ARGs.
   */
  async run(): Promise<{ stages: CheckedStage[]; args: BuildArgs }> {
    const { dockerfile, build, linter } = this
    const { stages, escape } = dockerfile
    checkText(dockerfile, linter)
    this.checkDefaults()
    const args = this.argsOf(build.args)
    const checked = stages.map((stage) => atLine(stage.from, () => this.checkFrom(stage, args)))
    const needed = neededStages(stages, {
      ...(build.target !== undefined && { target: build.target }),
      baseOf: (stage) => checked[stage.index]?.base ?? '',
      isReplaced: (name) => build.named.find(name) !== undefined,
    })
    const wanted = checked.filter(
      ({ stage }) => (build.allStages && build.target === undefined) || needed.includes(stage),
    )
    const images = await this.imagesOf(wanted)
    const around = { args, escape, ignored: ignoredFiles(build.ignored) }
    for (const one of wanted) {
      const { stage, base } = one
      const below = build.named.find(base) ? undefined : findStage(stages, base, stage.index)
      const scope = below && checked[below.index]?.scope
      const image = images.get(stage)
      const own = scope ? new StageScope(scope, scope.isComplete) : this.scopeOf(image, base)
      one.scope = own
      const triggers = below
        ? below.instructions.filter(({ keyword }) => keyword === 'ONBUILD').map(({ text }) => text)
        : (image?.config?.OnBuild ?? [])
      // The location of a trigger is the stage that it runs in.
      const { line, lastLine } = stage.from
      this.checkInstructions([...triggers.map((one) => ({ ...parseTrigger(one), line, lastLine }))], around, own)
      this.checkInstructions(stage.instructions, around, own)
    }
    return { stages: checked, args }
  }

  private checkInstructions(
    instructions: readonly Instruction[],
    around: InstructionSurroundings,
    scope: StageScope,
  ): void {
    for (const one of instructions)
      atLine(one, () => new InstructionCheck(around, scope, this.linter.withCheckComments(one.comments)).check(one))
  }

  /** The ARGs before the first FROM. */
  private argsOf(given: CheckedBuild['args']): BuildArgs {
    const { globals, stages, escape } = this.dockerfile
    const args = new BuildArgs(given, this.build.platform, this.build.target ?? stages.at(-1)?.name)
    for (const one of globals)
      atLine(one, () => {
        for (const { name, value } of argWords(one.text, escape))
          args.declareGlobal(
            name,
            value === undefined ? undefined : expandWord(value, args.global, escape, args.budget).value,
          )
      })
    return args
  }

  /** Checks that base images have valid names if a build sets no ARG. */
  private checkDefaults(): void {
    const { stages, escape } = this.dockerfile
    let args: BuildArgs
    try {
      args = this.argsOf({})
    } catch {
      // Without values for its ARGs, this Dockerfile cannot be built.
      return
    }
    for (const { base, from } of stages) {
      let name: string
      try {
        name = expandWord(base, args.global, escape).value
      } catch {
        return
      }
      if (!isName(name)) this.linter.report(invalidDefaultArgInFrom, rangeOf(from), base)
    }
  }

  private checkFrom(stage: Stage, args: BuildArgs): CheckedStage {
    const { escape } = this.dockerfile
    const { from, base: written, platform: flag } = stage
    const linter = this.linter.withCheckComments(from.comments)
    const expandAndCheck = (word: string): ExpandedWord => {
      const result = expandWord(word, args.global, escape)
      for (const name of result.missing) {
        if (args.isGlobal(name) || !linter.wants(undefinedArgInFrom)) continue
        linter.report(undefinedArgInFrom, rangeOf(from), name, similarWordHint(name, args.globalNames))
      }
      return result
    }
    const { value: base, found: used } = expandAndCheck(written)
    if (base === '') throw invalid(`base name (${written}) should not be blank`)
    if (flag === undefined) return { stage, base, platform: undefined, used }
    const { value, found, missing } = expandAndCheck(flag)
    if (value === '') throw invalid(`empty platform value from expression ${flag}`)
    if (
      found.size === 1 &&
      missing.size === 0 &&
      value === args.global('TARGETPLATFORM') &&
      found.has('TARGETPLATFORM')
    )
      linter.report(redundantTargetPlatform, rangeOf(from), flag)
    const { os, architecture } = parsePlatform(value)
    const isNamed = [os, architecture].some((word) => stage.name?.includes(word) === true)
    if (found.size + missing.size === 0 && !isNamed)
      linter.report(fromPlatformFlagConstDisallowed, rangeOf(from), value)
    return { stage, base, platform: value, used: new Set([...used, ...found]) }
  }

  private async imagesOf(wanted: readonly CheckedStage[]): Promise<Map<Stage, ImageConfigFile>> {
    const { stages } = this.dockerfile
    const { named, imageOf, platform: target } = this.build
    const external = wanted.flatMap(({ stage, base, platform }) => {
      const given = named.find(base)
      const name = given ? imageName(given.value) : findStage(stages, base, stage.index) ? undefined : base
      return name === undefined || name === 'scratch' ? [] : [{ stage, name, platform }]
    })
    const found = await Promise.all(
      external.map(async ({ stage, name, platform }) => {
        try {
          return await imageOf(name, platform)
        } catch (thrown) {
          throw errorAtLine(thrown, stage.from)
        }
      }),
    )
    const images = new Map<Stage, ImageConfigFile>()
    for (const [n, { stage, name, platform }] of external.entries()) {
      const image = found[n]
      this.isComplete &&= image !== undefined
      if (!image) continue
      images.set(stage, image)
      const expected = platform === undefined ? target : parsePlatform(platform)
      if (image.os !== expected.os || image.architecture !== expected.architecture)
        this.linter.report(
          invalidBaseImagePlatform,
          rangeOf(stage.from),
          name,
          formatUsualPlatform(expected),
          formatUsualPlatform(image),
        )
    }
    return images
  }

  /** The start of a stage that is based on an image, or on nothing. */
  private scopeOf(image: ImageConfigFile | undefined, base: string): StageScope {
    const scope = new StageScope(undefined, image !== undefined || base === 'scratch')
    const { Env: environment, Shell: shell } = image?.config ?? {}
    for (const one of environment ?? []) scope.set(one.replace(/=.*$/s, ''), one.replace(/^[^=]*=?/, ''))
    if (scope.lookUp('PATH') === undefined) scope.set('PATH', defaultPath.replace(/^PATH=/, ''))
    scope.hasShell = (shell ?? []).length > 0
    return scope
  }
}

function atLine<T>(instruction: Instruction, work: () => T): T {
  try {
    return work()
  } catch (thrown) {
    throw errorAtLine(thrown, instruction)
  }
}

function isName(text: string): boolean {
  try {
    parseReference(text)
    return true
  } catch {
    return false
  }
}

function formatUsualPlatform(platform: Platform): string {
  return formatPlatform(usualPlatform(platform))
}
