import type { BuildWarning } from '#model/builds/build-warning.js'
import { DockerfileError, excerptAt, solveMessageOf, type DockerfileSource } from '#model/builds/dockerfile-error.js'
import { locationOf, type CallAnswer } from './answer.js'

/** The warnings of the linter (`frontend.lint`), and the error that the build would fail with. */
export function lintReport(
  source: DockerfileSource,
  warnings: readonly BuildWarning[],
  failure: { thrown: unknown } | undefined,
): CallAnswer {
  const { name: filename, text } = source
  const error = failure && {
    message: solveMessageOf(failure.thrown),
    location: failure.thrown instanceof DockerfileError ? locationOf(failure.thrown.lines) : {},
  }
  const shown = [...warnings].sort((a, b) => a.lines.first - b.lines.first)
  return {
    version: '1.0.0',
    json: {
      warnings: warnings.map(({ rule, description, url, text: detail, lines }) => ({
        ruleName: rule,
        description,
        ...(url !== '' && { url }),
        detail,
        location: locationOf(lines),
      })),
      sources: [{ filename, language: 'Dockerfile', data: Buffer.from(text).toString('base64') }],
      ...(error && { buildError: error }),
    },
    text: shown
      .map(({ rule, url, text: detail, lines }) => {
        const page = url === '' ? '' : ` - ${url}`
        return `\nWARNING: ${rule}${page}\n${detail}\n${excerptAt(source, lines) ?? ''}`
      })
      .join(''),
    status: warnings.length > 0 || error ? 1 : 0,
  }
}
