import { invalid, StatusError } from '#base/errors.js'
import { csvFields } from '../options/csv.js'

/** The parameters of `POST /build` for `--attest`, `--provenance`, `--sbom` and `--annotation`. */
export interface AdditionQuery {
  attestations?: string
  annotations?: string
}

/** Parses these options as buildx does. The shorthands `--provenance` and `--sbom` count more. Throws `invalid`. */
export function parseAdditions(given: {
  attest: readonly string[]
  provenance: string | undefined
  sbom: string | undefined
  annotation: readonly string[]
}): AdditionQuery {
  const wanted = new Map<string, Record<string, string> | undefined>()
  for (const item of given.attest) {
    const { type = '', ...attributes } = attributesOf(item)
    if (type === '') throw invalid('attestation type not specified')
    wanted.set(type, attributes)
  }
  for (const type of ['provenance', 'sbom'] as const) {
    const value = given[type]
    if (value !== undefined)
      wanted.set(
        type,
        /^(true|false)$/.test(value) ? { disabled: value === 'true' ? 'false' : 'true' } : attributesOf(value),
      )
  }
  const attestations = Object.fromEntries(
    [...wanted].flatMap(([type, { disabled = 'false', ...attributes } = {}]) =>
      disabled === 'true' ? [] : [[type, attributes]],
    ),
  )
  const annotations = levelsOf(given.annotation)
  return {
    ...(Object.keys(attestations).length > 0 && { attestations: JSON.stringify(attestations) }),
    ...(given.annotation.length > 0 && { annotations: JSON.stringify(annotations) }),
  }
}

function attributesOf(item: string): Record<string, string> {
  return Object.fromEntries(
    csvFields(item).map(({ key, value, field }) => {
      if (value === undefined) throw invalid(`invalid value ${field}`)
      return [key, value]
    }),
  )
}

/** `KEY=VALUE`, or `manifest,index:KEY=VALUE` with levels. */
function levelsOf(items: readonly string[]): Record<'manifest' | 'index', Record<string, string>> {
  const found = { manifest: {} as Record<string, string>, index: {} as Record<string, string> }
  for (const item of items) {
    const [, levels = 'manifest', key = '', value = ''] =
      /^(?:((?:manifest|index)(?:-descriptor)?(?:\[[^\]]*\])?(?:,(?:manifest|index)(?:-descriptor)?(?:\[[^\]]*\])?)*):)?([^=]+)=(.*)$/s.exec(
        item,
      ) ?? []
    if (key === '') throw invalid(`invalid annotation ${JSON.stringify(item)}: expected key=value`)
    for (const level of levels.split(',')) {
      if (level !== 'manifest' && level !== 'index')
        throw new StatusError(
          'unsupported',
          `annotations of the level ${level} are not supported: use manifest or index`,
        )
      found[level][key] = value
    }
  }
  return found
}
