import type { DockerfileSource } from '#model/builds/dockerfile-error.js'
import type { Dockerfile } from '../dockerfile/dockerfile.js'
import { findDescription } from '../dockerfile/lint/instruction-rules.js'
import { rangeOf } from '../dockerfile/lint/text-rules.js'
import { alignedRows, locationOf, type CallAnswer } from './answer.js'

/** The stages of a Dockerfile (`frontend.targets`). */
export function targets({ stages }: Dockerfile, { text }: DockerfileSource): CallAnswer {
  const found = stages.map(({ name = '', base, platform, from }, n) => ({
    ...(name !== '' && { name }),
    ...(n === stages.length - 1 && { default: true }),
    ...findDescription(from.comments, name),
    base,
    ...(platform !== undefined && { platform }),
    location: locationOf(rangeOf(from)),
  }))
  const rows = found.map(({ name = '', default: isDefault, description = '' }) => [
    [name, ...(isDefault ? ['(default)'] : [])].filter((word) => word !== '').join(' '),
    description,
  ])
  return {
    version: '1.0.0',
    json: { targets: found, sources: [Buffer.from(text).toString('base64')] },
    text: alignedRows([['TARGET', 'DESCRIPTION'], ...rows], 1),
  }
}
