import { posix } from 'node:path'
import { invalid } from '#base/errors.js'
import type { ImageConfig } from '#model/engine-api/image.js'

/** The values of `FROM --reset`, and what each removes from the base image's configuration. */
const fieldsOf: Readonly<Record<string, keyof ImageConfig>> = {
  cmd: 'Cmd',
  entrypoint: 'Entrypoint',
  env: 'Env',
  expose: 'ExposedPorts',
  healthcheck: 'Healthcheck',
  label: 'Labels',
  onbuild: 'OnBuild',
  shell: 'Shell',
  stopsignal: 'StopSignal',
  user: 'User',
  volume: 'Volumes',
  workdir: 'WorkingDir',
}

/** The fields that `FROM --reset=cmd,env` or `--reset=all` names. Throws `invalid`. */
export function resetFields(text: string): (keyof ImageConfig)[] {
  return text.split(',').flatMap((word) => {
    if (word === 'all') return Object.values(fieldsOf)
    const field = Object.hasOwn(fieldsOf, word) ? fieldsOf[word] : undefined
    if (field) return field
    throw invalid(
      `invalid FROM --reset value: ${JSON.stringify(word)}; use all, or some of ${Object.keys(fieldsOf).join(', ')}`,
    )
  })
}

/** The configuration without what `ENV --unset`, `LABEL --unset` or `VOLUME --unset` names. Throws `invalid`. */
export function unsetSettings(config: ImageConfig, keyword: string, names: readonly string[]): ImageConfig {
  if (names.includes('')) throw invalid(`${keyword} --unset names can not be blank`)
  if (keyword === 'VOLUME') {
    const paths = names.map((one) => posix.normalize(`${one}/`))
    return { ...config, Volumes: without(config.Volumes, (path) => paths.includes(posix.normalize(`${path}/`))) }
  }
  const withValue = names.find((one) => one.includes('='))
  if (withValue !== undefined) throw invalid(`${keyword} --unset does not accept values: ${withValue}`)
  if (keyword === 'LABEL') return { ...config, Labels: without(config.Labels, (name) => names.includes(name)) }
  return { ...config, Env: (config.Env ?? []).filter((one) => !names.includes(one.replace(/=.*$/s, ''))) }
}

function without<T>(values: Record<string, T> | null | undefined, drops: (key: string) => boolean): Record<string, T> {
  return Object.fromEntries(Object.entries(values ?? {}).filter(([key]) => !drops(key)))
}
