/** The most that a stack remembers of one deployment, measured as JSON. */
export const inputsBytesMax = 64 * 1024

/** What a stack was read from. Paths have slashes, and start at the directory of the first Compose file. */
export interface StackInputs {
  /** The Compose files that were named. It is empty if Compose finds them by itself. `-` is standard input. */
  files: string[]
  /** The files with the variables of the Compose files. Later ones have priority. */
  envFiles: string[]
  /** The profiles that were named. Those of `COMPOSE_PROFILES` in an env file are among the values. */
  profiles: string[]
  override?: OverrideChoice
  /** Absent if the values that run are not known. They are secret, so only the stack's deployers may read them. */
  values?: { files: EnvFileValues[] }
}

/** Whether the stack uses the override file that Compose reads by itself. */
export interface OverrideChoice {
  path: string
  isUsed: boolean
  /** Set for a file that is not in git, because another clone may have a different one of that name. */
  localDigest: string
}

export interface EnvFileValues {
  path: string
  /** Whether it is the `env_file` of a service. */
  isOfService: boolean
  /** `NAME=value` for each variable that the stack runs with. One that it does not use, or only in a secret, is just `NAME`. */
  variables: string[]
}

/** The inputs from a revision on, until the next entry. */
export interface InputsEntry {
  revision: number
  inputs: StackInputs
}

/** Paths start at the directory of the first Compose file. */
export interface InputNamesJson {
  /** The Compose files that were named. It is empty if Compose finds them by itself. */
  Files: string[]
  EnvFiles: string[]
  /** The profiles that were named. */
  Profiles: string[]
}

export interface StackInputsJson extends InputNamesJson {
  Override?: { Path: string; IsUsed: boolean; LocalDigest: string }
  Values?: { Path: string; IsOfService: boolean; Variables: string[] }[]
}

export function encodeInputNames({ files, envFiles, profiles }: StackInputs): InputNamesJson {
  return { Files: files, EnvFiles: envFiles, Profiles: profiles }
}

export function encodeInputs(inputs: StackInputs): StackInputsJson {
  const { override, values } = inputs
  return {
    ...encodeInputNames(inputs),
    ...(override && { Override: { Path: override.path, IsUsed: override.isUsed, LocalDigest: override.localDigest } }),
    ...(values && {
      Values: values.files.map((one) => ({ Path: one.path, IsOfService: one.isOfService, Variables: one.variables })),
    }),
  }
}

export function decodeInputs({ Files, EnvFiles, Profiles, Override, Values }: StackInputsJson): StackInputs {
  const files = Values?.map((one) => ({ path: one.Path, isOfService: one.IsOfService, variables: one.Variables }))
  return {
    files: Files,
    envFiles: EnvFiles,
    profiles: Profiles,
    ...(Override && { override: { path: Override.Path, isUsed: Override.IsUsed, localDigest: Override.LocalDigest } }),
    ...(files && { values: { files } }),
  }
}

export function withoutValues({ values: _, ...names }: StackInputs): StackInputs {
  return names
}

export function measureInputs(inputs: StackInputs | StackInputsJson): number {
  return Buffer.byteLength(JSON.stringify(inputs))
}
