import { goDuration } from '#base/human-duration.js'
import type { HealthConfig } from '#model/engine-api/container.js'
import type { ImageConfig } from '#model/engine-api/image.js'
import type { Digest, Platform } from '../../image/descriptor.js'
import { digestOf } from '#sys/digest.js'
import type { ImageRecord } from '../../image/image-record.js'
import type { HistoryEntry } from '../../image/manifest.js'

/** BuildKit's mark of the lines that it writes (github.com/moby/buildkit, frontend/dockerfile/dockerfile2llb). */
export const buildKitComment = 'buildkit.dockerfile.v0'

/** The effect of an instruction, with its variables replaced. */
export interface StepLine {
  /** The classic builder's line in the history. */
  classic: string
  /** BuildKit's line in the history. */
  words: string
  /**
   * Everything in the instruction that decides which files it writes, as JSON data. The lines cannot tell: they join
   * words with spaces and leave out flags. Undefined if the step only changes the configuration.
   */
  inputs?: object
}

/** A step on top of an image. */
export interface Step {
  parent: ImageRecord | undefined
  line: StepLine
  /** Whether the history has BuildKit's words. */
  buildKit: boolean
  /** The configuration after the step. */
  config: ImageConfig
  author: string | undefined
  platform: Platform
  /** See `BuildLimits`. The result of a step may come from a secret, which its key leaves out. */
  cacheScope?: string | undefined
}

/** A step that only changes the configuration. Both builders have the same words for most of them. */
export function settingStep(line: string, words: string = line): StepLine {
  return { classic: `/bin/sh -c #(nop)  ${line}`, words }
}

/**
 * Identifies a step among those that start with the same files, for both builders and on any host. Each cache compares
 * this key and those files. Raise the version when a step gets another result, so that older caches miss.
 */
export function stepKey({ parent, line, config, platform, cacheScope }: Step): Digest {
  const { os, architecture, variant = '' } = platform
  const { Env = [], User = '', WorkingDir } = parent?.config.config ?? {}
  // The builders write these two settings differently.
  const effect = line.inputs ?? { ...config, ArgsEscaped: undefined, WorkingDir: undefined }
  const start = [
    os,
    architecture,
    variant,
    Env,
    User,
    WorkingDir || '/',
    ...(cacheScope === undefined ? [] : [cacheScope]),
  ]
  return digestOf(JSON.stringify(['skep.step.v2', start, line.classic, effect]))
}

/** The step's entry in the history, with the line of BuildKit or of the classic builder. */
export function historyEntry(step: Step): HistoryEntry {
  const { line, buildKit } = step
  const shown = buildKit ? { created_by: line.words, comment: buildKitComment } : { created_by: line.classic }
  return { ...shown, 'skep.step': stepKey(step) }
}

/** The key of a step in a history. Steps of other builders have none. */
export function keyOf(entry: HistoryEntry | undefined): string | undefined {
  return entry?.['skep.step']
}

/** Identifies the last step of an image. Undefined for an image that only differs from its parent in other ways. */
export function lastStepKey(image: ImageRecord, parent: ImageRecord | undefined): string | undefined {
  const { history = [] } = image.config
  if (history.length === (parent?.config.history?.length ?? 0)) return undefined
  return keyOf(history.at(-1))
}

/** As Go prints the structure. */
export function healthWords(check: HealthConfig): string {
  const time = (ns: number | undefined): string => goDuration(ns ?? 0)
  const { Test: test, Interval, Timeout, StartPeriod, StartInterval, Retries = 0 } = check
  return `HEALTHCHECK {Test:[${(test ?? []).join(' ')}] Interval:${time(Interval)} Timeout:${time(Timeout)} StartPeriod:${time(StartPeriod)} StartInterval:${time(StartInterval)} Retries:${Retries}}`
}
