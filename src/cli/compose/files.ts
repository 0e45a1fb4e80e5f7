import { Readable } from 'node:stream'
import type { EngineApi } from '#client/engine.js'
import type { Project } from '#compose/project.js'
import type { Service } from '#compose/specification.js'
import { invalid } from '#base/errors.js'
import { entryName, tarOf, type TarFile } from '#base/tar/writer.js'
import { fileTarget } from './container-request.js'

/**
 * Copies the secrets and configs into a container whose content is in the Compose file or the environment. Throws
 * `invalid` for a variable that is not set, unless `skipUnset` is.
 */
export async function copyData(
  api: EngineApi,
  container: string,
  service: Service,
  project: Project,
  { skipUnset = false } = {},
): Promise<void> {
  const all = [
    ...(service.secrets ?? []).map((reference) => ({ reference, kind: 'secret' as const, known: project.secrets })),
    ...(service.configs ?? []).map((reference) => ({ reference, kind: 'config' as const, known: project.configs })),
  ]
  const files: TarFile[] = []
  for (const { reference, kind, known } of all) {
    const { content, environment } = known[reference.source ?? ''] ?? {}
    const value = content ?? (environment === undefined ? undefined : project.environment.get(environment))
    if (environment !== undefined && value === undefined && !skipUnset)
      throw invalid(
        `environment variable ${JSON.stringify(environment)} of ${kind} ${reference.source ?? ''} is not set`,
      )
    if (value === undefined) continue
    const owner = { uid: Number(reference.uid ?? 0), gid: Number(reference.gid ?? 0) }
    if (!Object.values(owner).every((id) => Number.isInteger(id) && id >= 0))
      throw invalid(`the uid and gid of ${kind} ${reference.source ?? ''} must be numbers`)
    files.push({
      name: entryName(fileTarget(kind, reference).slice(1)),
      mode: reference.mode ?? 0o444,
      ...owner,
      mtimeSeconds: Date.now() / 1000,
      content: value,
    })
  }
  if (files.length > 0) await api.containers.writeArchive(container, '/', Readable.from([tarOf(...files)]))
}
