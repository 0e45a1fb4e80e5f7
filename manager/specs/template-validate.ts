import { invalid } from '#base/errors.js'
import type { ContainerSpec } from '#model/containers/container-spec.js'
import type { Driver } from '#model/object.js'
import { checkFileTemplate, checkTaskTemplate } from '#model/services/task-template.js'

/** Checks the templates of a container's hostname, environment and mounts. Throws `invalid` naming the field. */
export function validateTemplates(spec: ContainerSpec): void {
  const check = (where: string, text: string): void => checkTaskTemplate(`${where} "${text}"`, text)
  check('hostname', spec.hostname)
  spec.env.forEach((line) => check('env', line))
  for (const mount of spec.mounts) {
    check('mount source', mount.source)
    check('mount target', mount.target)
    for (const value of Object.values(mount.volume?.labels ?? {})) check('volume label', value)
    for (const value of Object.values(mount.volume?.driver?.options ?? {})) check('volume option', value)
  }
}

/** Checks a config or a secret whose data is a template. */
export function validateFileTemplate(
  kind: 'config' | 'secret',
  spec: { name: string; data: Uint8Array; templating?: Driver },
): void {
  if (!spec.templating) return
  if (spec.templating.name !== 'golang')
    throw invalid(`${kind} ${spec.name}: template driver "${spec.templating.name}" is not supported: use "golang"`)
  checkFileTemplate(`${kind} ${spec.name}`, Buffer.from(spec.data).toString('utf8'))
}
