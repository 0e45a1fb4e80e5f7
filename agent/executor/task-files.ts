import { posix } from 'node:path'
import { invalid } from '#base/errors.js'
import type { TemplateFunction } from '#base/template/functions.js'
import type { FileReference } from '#model/containers/container-spec.js'
import type { Config, Secret } from '#model/secret.js'
import type { fileTemplateFunctions, TaskTemplateValues } from '#model/services/task-template.js'
import { TemporaryError } from './controller.js'
import { fillIn } from '#model/services/task-template-values.js'

/** The secrets and configs from the node's assignments. */
export interface FileSource {
  secret(id: string): Secret | undefined
  config(id: string): Config | undefined
}

/** A file in memory for one container. */
export interface TaskFile {
  /** Absolute path in the container. */
  target: string
  data: Uint8Array
  uid: number
  gid: number
  mode: number
}

/** Stores files of tasks in memory, where nobody else on the host can read them. */
export interface FileKeeper {
  /** Writes or replaces the files. Returns their paths on the host, in the same order. */
  write(taskId: string, files: readonly TaskFile[]): Promise<string[]>
  remove(taskId: string): Promise<void>
  /** Removes the files of all unknown tasks. */
  keepOnly(isKnown: (taskId: string) => boolean): Promise<void>
}

const secretsFolder = '/run/secrets'

/**
 * The files for a task's secrets and configs. Throws `TemporaryError` if one has not arrived yet, and `invalid` for a
 * malformed reference.
 */
export function taskFiles(
  container: { env: readonly string[]; secrets: readonly FileReference[]; configs: readonly FileReference[] },
  source: FileSource,
  values: TaskTemplateValues,
): TaskFile[] {
  const secretOf = (reference: FileReference): Secret =>
    requireArrived('secret', reference, source.secret(reference.id))
  const configOf = (reference: FileReference): Config =>
    requireArrived('config', reference, source.config(reference.id))
  const functions: Record<(typeof fileTemplateFunctions)[number], TemplateFunction> = {
    env: (name) => valueOf(container.env, String(name), values),
    secret: (name) => text(secretOf(findReference('secret', container.secrets, String(name))).spec.data),
    config: (name) => text(configOf(findReference('config', container.configs, String(name))).spec.data),
  }
  const dataOf = ({ data, templating }: Secret['spec'] | Config['spec']): Uint8Array =>
    templating ? Buffer.from(fillIn(text(data), values, functions)) : data
  return [
    ...container.secrets.flatMap((reference) => {
      const data = dataOf(secretOf(reference).spec)
      return reference.file ? [fileOf(reference.file, data, secretsFolder)] : []
    }),
    ...container.configs.flatMap((reference) => {
      const data = dataOf(configOf(reference).spec)
      return reference.file ? [fileOf(reference.file, data, '/')] : []
    }),
  ]
}

/** The value of a variable in the service's environment. Empty if it is not set, as in Swarm mode. */
function valueOf(env: readonly string[], name: string, values: TaskTemplateValues): string {
  const line = env.find((one) => one.startsWith(`${name}=`))
  return line === undefined ? '' : fillIn(line.slice(name.length + 1), values)
}

function findReference(kind: string, references: readonly FileReference[], name: string): FileReference {
  const found = references.find((one) => one.name === name || one.file?.name === name)
  if (!found) throw invalid(`a template names ${kind} ${JSON.stringify(name)}, which the service does not use`)
  return found
}

function requireArrived<T>(kind: string, reference: FileReference, found: T | undefined): T {
  if (found === undefined) throw new TemporaryError(`waiting for ${kind} ${reference.name} from the manager`)
  return found
}

function fileOf(file: NonNullable<FileReference['file']>, data: Uint8Array, folder: string): TaskFile {
  const target = posix.resolve(folder, file.name)
  if (target === '/' || target === folder)
    throw invalid(`${JSON.stringify(file.name)} cannot be the name of a file in the container`)
  return { target, data, uid: owner(file.uid), gid: owner(file.gid), mode: file.mode & 0o7777 }
}

function owner(text: string): number {
  if (text === '') return 0
  if (!/^\d{1,10}$/.test(text))
    throw invalid(`owner ${JSON.stringify(text)} of a secret or config: a number is expected`)
  return Number(text)
}

function text(data: Uint8Array): string {
  return Buffer.from(data).toString('utf8')
}
