/** A project while its seed's features are added to it. */
import { must } from '#base/assert.js'
import type { Rng } from '#base/rng.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'

/** A mapping of a Compose file. */
export type Mapping = Record<string, unknown>

export interface DraftService {
  name: string
  /** The probe listens here. Published ports lead to the next port, and are the three after that. */
  port: number
  /** Its keys in the file. */
  keys: Mapping
  /** It exits with 0 at once. */
  isOneShot: boolean
  /** It has something that two containers cannot have, such as a published port. */
  isSingle: boolean
  /** The names by which others may reach it. */
  names: string[]
  /** The directories in which the probe leaves a file at each step. */
  stores: string[]
  /** Those of them that it has from `volumes_from` with `:ro`. There the probe only reads. */
  borrowed: string[]
  /** Shell commands for the probe, by the name of the fact that they print. */
  checks: Record<string, string>
  /** What only the engine can tell about a container, by the name of the fact. */
  settings: Record<string, (container: ContainerInspectResponse) => unknown>
  published: number[]
  /** The indexes of the deployments in which it is new or differs. */
  changedIn: number[]
  /** The facts that show its features. */
  shownBy: string[]
}

export interface Draft {
  seed: number
  name: string
  /** The top of the file, without `services`. */
  keys: Mapping
  services: DraftService[]
  /** More files in the project's directory. A mapping is a Compose file. */
  files: Record<string, string | Mapping>
  /** The variables and the flags of the commands. */
  variables: Record<string, string>
  flags: string[]
  /** What the user makes on the server before the first deployment. */
  external: { volumes: string[]; networks: string[]; directories: string[] }
}

export interface Scene {
  service: DraftService
  /** The services before it that keep running. It may refer only to earlier ones, so that there are no cycles. */
  earlier: DraftService[]
  project: Draft
  pick: <T>(...choices: T[]) => T
}

/** Some keys of the specification, with the way to write them and to observe their effect. */
export interface Feature {
  /** The beginning of a fact's name. A seed fails unless Docker's container has such a fact, so no feature goes unobserved. */
  shownBy: string
  /** The share of services that get it, of those that it fits. */
  percent: number
  fits?(scene: Scene): boolean
  /** Returns keys to merge into the service. */
  add(scene: Scene): Mapping
}

export const pickWith =
  (rng: Rng): Scene['pick'] =>
  (...choices) =>
    must(choices[rng.below(choices.length)], 'there is a choice')

export const isMapping = (value: unknown): value is Mapping =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Adds to mappings and lists, and replaces other values. */
export function merge(into: Mapping, more: Mapping): void {
  for (const [key, value] of Object.entries(more)) {
    const present = into[key]
    if (isMapping(present) && isMapping(value)) merge(present, value)
    else into[key] = Array.isArray(present) && Array.isArray(value) ? [...present, ...value] : structuredClone(value)
  }
}

export const joinsAnother = ({ keys }: DraftService): boolean =>
  ['network_mode', 'pid', 'ipc'].some((key) => String(keys[key]).startsWith('service:'))

/** A condition for `fits`. */
export const without =
  (...keys: string[]) =>
  ({ service }: Pick<Scene, 'service'>): boolean =>
    keys.every((key) => service.keys[key] === undefined)

/** A feature that is one of several spellings, and whose fact every probe reports. */
export const plain = (shownBy: string, percent: number, ...spellings: Mapping[]): Feature => ({
  shownBy,
  percent,
  add: ({ pick }) => pick(...spellings),
})

/** A feature whose fact is the output of a command in the container. */
export const checked = (fact: string, percent: number, command: string, ...spellings: Mapping[]): Feature => ({
  shownBy: fact,
  percent,
  add({ service, pick }) {
    service.checks[fact] = command
    return pick(...spellings)
  },
})

/** A command that prints `yes` if a connection succeeds. A port belongs to one service, so no other can have answered. */
export const connects = (host: string, port: number): string =>
  `nc -w 2 ${host} ${port} </dev/null >/dev/null && echo yes`
