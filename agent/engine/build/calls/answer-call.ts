import { StatusError } from '#base/errors.js'
import { withSource } from '#model/builds/dockerfile-error.js'
import { parseDockerfile, type Dockerfile } from '../dockerfile/dockerfile.js'
import type { CheckedBuild, DockerfileCheck } from '../dockerfile/lint/check-dockerfile.js'
import { checkFor, type DockerfileUse } from '../warned-build.js'
import type { CallAnswer } from './answer.js'
import { describeCalls } from './describe.js'
import { lintReport } from './lint-report.js'
import { outline } from './outline.js'
import { targets } from './targets.js'

type Question = Omit<DockerfileUse, 'dockerfile'>

/**
 * Answers a question about a Dockerfile, without building it: `lint`, `outline`, `targets` or `subrequests.describe`.
 * Throws `unsupported` for others.
 */
export async function answerCall(
  name: string,
  question: Question,
  imageOf: CheckedBuild['imageOf'],
): Promise<CallAnswer> {
  const { source, options } = question
  const check = (dockerfile: Dockerfile): DockerfileCheck => checkFor({ ...question, dockerfile }, true, imageOf)
  if (name === 'lint') {
    let made: DockerfileCheck | undefined
    try {
      made = check(parseDockerfile(source.text))
      await made.run()
    } catch (thrown) {
      return lintReport(source, made?.warnings ?? [], { thrown })
    }
    return lintReport(source, made.warnings, undefined)
  }
  if (name === 'subrequests.describe') return describeCalls()
  if (name !== 'outline' && name !== 'targets')
    throw new StatusError('unsupported', `unsupported request frontend.${name}`)
  return await withSource(source, async () => {
    const dockerfile = parseDockerfile(source.text)
    if (name === 'targets') return targets(dockerfile, source)
    return outline(dockerfile, source, await check(dockerfile).run(), options.target)
  })
}
