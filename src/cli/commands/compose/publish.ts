import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import type { Project } from '#compose/project.js'
import type { Service } from '#compose/specification.js'
import { projectText } from '#compose/write.js'
import { imagesOnly, withDigests } from '../../compose/image-digests.js'
import type { Publication } from '../../compose/published-files.js'
import type { PublishedFile } from '../../compose/remote/artifact.js'
import { Report } from '../../compose/report.js'
import { isDryRun } from '../../compose/root-flags.js'
import { projectOf } from '../../compose/target.js'
import { composeVerb } from '../../compose/verb.js'
import type { Context } from '../../context.js'
import { ExitError } from '../../errors.js'
import { askYesNo } from '../../prune.js'

export const publish = composeVerb({
  name: 'publish',
  summary: "Store the project's Compose files in a registry",
  usage: 'REPOSITORY[:TAG]',
  minArgs: 1,
  flags: {
    'insecure-registry': flag.bool('Use insecure registry', { hidden: true }),
    'oci-version': flag.string('Which version of the OCI format to write (default: one that the registry accepts)'),
    'resolve-image-digests': flag.bool('Add to each image the digest that its tag has now'),
    'with-env': flag.bool("Upload the project's env files too"),
    yes: flag.bool('Go ahead without asking', { short: 'y' }),
  },
  onStack: 'same',
  async run({ context, args: [reference = ''], flags }) {
    const project = await projectOf(context, { profiles: ['*'], resolveFiles: false, warnsOfClusterKeys: true })
    const services = Object.entries({ ...project.services, ...project.jobs })
    refuseBuilds(services)
    const { publicationOf } = await import('../../compose/published-files.js')
    const publication = await publicationOf(project)
    for (const question of questions(services, publication, flags['with-env']))
      if (!flags.yes && !(await askYesNo(context, question))) throw new ExitError(130, 'canceled')
    const { push } = await import('../image/noun.js')
    for (const [, { build, image }] of services)
      if (build && image !== undefined && !isDryRun(context)) await push.invoke(context, [image], 'skep push')
    const files = publication.files.filter(({ kind }) => kind !== 'env' || flags['with-env'])
    const report = new Report(context, 'publish')
    report.show(reference, 'publishing')
    const all = flags['resolve-image-digests'] ? [...files, await digestsFile(context, project)] : files
    const options = { version: flags['oci-version'], insecure: flags['insecure-registry'] }
    const { pushArtifact } = await import('../../compose/remote/artifact.js')
    const isNew = isDryRun(context) || (await pushArtifact(context, reference, all, options))
    report.show(reference, 'published', isNew ? {} : { details: '(registry rejected OCI 1.1; fell back to OCI 1.0)' })
  },
})

function refuseBuilds(services: readonly (readonly [string, Service])[]): void {
  const built = services.filter(([, { image, build }]) => image === undefined && build)
  if (built.length > 0)
    throw invalid(
      `your Compose stack cannot be published as it only contains a build section for service(s):\n${built.map(([name]) => `- ${JSON.stringify(name)}\n`).join('')}`,
    )
}

async function digestsFile(context: Context, project: Project): Promise<PublishedFile> {
  const text = await projectText(imagesOnly(await withDigests(context, project)), {
    format: 'yaml',
    interpolated: true,
  })
  return { kind: 'compose', name: 'image-digests.yaml', content: Buffer.from(text) }
}

/** Questions for the user, because others will be able to read what is published. */
function* questions(
  services: readonly (readonly [string, Service])[],
  { secrets, environments, contents }: Publication,
  withEnvironment: boolean,
): Generator<string> {
  const mounts = services.flatMap(([name, { volumes = [] }]) =>
    volumes.flatMap(({ type, source = '', target = '' }) => (type === 'bind' ? `${name} ${source}:${target}` : [])),
  )
  if (mounts.length > 0)
    yield [
      'you are about to publish bind mounts declaration within your OCI artifact.',
      'only the bind mount declarations will be added to the OCI artifact (not content)',
      "please double check that you are not mounting potential user's sensitive directories or data",
      ...mounts,
      'Are you ok to publish these bind mount declarations?',
    ].join('\n')
  if (secrets.length > 0)
    yield [
      'you are about to publish sensitive data within your OCI artifact.',
      'please double check that you are not leaking sensitive data',
      ...secrets.map(({ type, key, value }) => `${type}\n"${key}": ${value}`),
      'Are you ok to publish these sensitive data?',
    ].join('\n')
  if (environments.size > 0 && !withEnvironment)
    yield [
      'you are about to publish env-related declarations within your OCI artifact.',
      'env_file paths and literal values for sensitive-looking keys are embedded as-is in the published YAML;',
      'interpolated values like "${VAR}" are kept symbolic and have already been excluded.',
      ...[...environments]
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .flatMap(([name, { hasFile, keys }]) => [
          ...(hasFile ? [`  ${JSON.stringify(name)}: env_file declared`] : []),
          ...(keys.size > 0
            ? [
                `  ${JSON.stringify(name)}: literal value for ${[...keys]
                  .sort()
                  .map((key) => JSON.stringify(key))
                  .join(', ')}`,
              ]
            : []),
        ]),
      'Use --with-env to silence this prompt and always publish env declarations.',
      'Are you ok to publish these env declarations?',
    ].join('\n')
  if (contents.length > 0)
    yield [
      'you are about to publish literal inline config content within your OCI artifact.',
      ...contents.map((name) => `  config ${JSON.stringify(name)}`),
      'Are you ok to publish these config contents?',
    ].join('\n')
}
