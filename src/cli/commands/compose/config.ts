import { writeFileSync } from 'node:fs'
import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { selectServices, type Project } from '#compose/project.js'
import type { Service } from '#compose/specification.js'
import { projectText, yamlText, type WriteOptions } from '#compose/write.js'
import { serviceHash } from '../../compose/config-hash.js'
import { imagesOnly, withDigests } from '../../compose/image-digests.js'
import { imageName } from '../../compose/names.js'
import { projectOf } from '../../compose/target.js'
import { modelVariables } from '../../compose/variables.js'
import { composeVerb } from '../../compose/verb.js'
import type { Context } from '../../context.js'
import { renderTable } from '../../table.js'

export const config = composeVerb({
  name: 'config',
  aliases: ['convert'],
  summary: 'Check the Compose files and print them as one, with their variables filled in',
  usage: '[SERVICE...]',
  maxArgs: Infinity,
  flags: {
    environment: flag.bool('List the values that variables are filled in from'),
    format: flag.string('Print as "yaml" or "json"', { default: 'yaml' }),
    hash: flag.string('List the checksum of the settings of these services, or of all with "*"'),
    images: flag.bool('Instead of the file, list its images'),
    'lock-image-digests': flag.bool('Print a second Compose file that fixes each image at its digest'),
    models: flag.bool('Instead of the file, list its models'),
    networks: flag.bool('Instead of the file, list its networks'),
    'no-consistency': flag.bool('Skip the check that the parts of the file fit together'),
    'no-env-resolution': flag.bool('Keep env_file as it is, without reading the files'),
    'no-interpolate': flag.bool('Leave variables as they are written'),
    'no-normalize': flag.bool('Leave out what is only implied, such as the default network'),
    'no-path-resolution': flag.bool('Keep relative paths relative'),
    output: flag.string('File that receives the result (default: standard output)', { short: 'o' }),
    profiles: flag.bool('Instead of the file, list its profiles'),
    quiet: flag.bool('Print nothing but errors', { short: 'q' }),
    'resolve-image-digests': flag.bool('Add to each image the digest that its tag has now'),
    services: flag.bool('Instead of the file, list its services'),
    variables: flag.bool('List the variables that the files use, with their defaults'),
    volumes: flag.bool('Instead of the file, list its volumes'),
  },
  onStack: 'same',
  async run({ context, args, flags, given }) {
    const { format } = flags
    if (flags.variables) {
      context.stdout.write(await variablesText(context, given.has('format') ? format : 'table'))
      return
    }
    if (format !== 'yaml' && format !== 'json') throw invalid(`unsupported format ${JSON.stringify(format)}`)
    const interpolate = !flags['no-interpolate']
    const hashed = flags.hash === undefined || flags.hash === '*' ? [] : flags.hash.split(',')
    if (!interpolate && args.length > 0)
      context.stderr.write(
        'service filtering is not applied when --no-interpolate is set, the full model will be rendered\n',
      )
    const names = flags.services || flags.volumes || flags.networks || flags.models
    const project = await projectOf(context, {
      interpolate,
      resolvePaths: !flags['no-path-resolution'],
      resolveFiles: !flags['no-env-resolution'] && !names,
      check: !flags['no-consistency'] && interpolate,
      services: interpolate ? [...args, ...hashed] : [],
      warnsOfClusterKeys: true,
    })
    if (flags.quiet) return
    const lines = linesOf(project, flags)
    const text = lines
      ? lines.map((line) => `${line}\n`).join('')
      : await modelText(context, project, flags, { format, interpolated: interpolate })
    if (flags.output === undefined) context.stdout.write(text)
    else writeFileSync(flags.output, text)
  },
})

async function modelText(
  context: Context,
  project: Project,
  flags: { 'lock-image-digests': boolean; 'resolve-image-digests': boolean },
  options: WriteOptions,
): Promise<string> {
  const isLocked = flags['lock-image-digests']
  const pinned = isLocked || flags['resolve-image-digests'] ? await withDigests(context, project) : project
  return projectText(isLocked ? imagesOnly(pinned) : pinned, options)
}

async function variablesText(context: Context, format: string): Promise<string> {
  const all = await modelVariables(context)
  if (format === 'table')
    return renderTable(
      [
        ['NAME', 'REQUIRED', 'DEFAULT VALUE', 'ALTERNATE VALUE'],
        ...all.map((one) => [one.name, String(one.required), one.defaultValue, one.presenceValue]),
      ],
      20,
    )
  if (format === 'yaml')
    return yamlText(
      Object.fromEntries(
        all.map(({ name, required, defaultValue, presenceValue }) => [
          name,
          { name, defaultvalue: defaultValue, presencevalue: presenceValue, required },
        ]),
      ),
      4,
    )
  if (format !== 'json') throw invalid(`unsupported format ${JSON.stringify(format)}`)
  const documents = all.map(({ name, required, defaultValue, presenceValue }) => [
    name,
    { Name: name, DefaultValue: defaultValue, PresenceValue: presenceValue, Required: required },
  ])
  return `${JSON.stringify(Object.fromEntries(documents), undefined, 4)}\n`
}

interface Asked {
  environment: boolean
  hash: string | undefined
  images: boolean
  models: boolean
  networks: boolean
  profiles: boolean
  services: boolean
  volumes: boolean
}

/** The names or values that are asked for instead of the whole file. */
function linesOf(project: Project, asked: Asked): string[] | undefined {
  const services = Object.entries(project.services)
  if (asked.environment) return [...project.environment].map(([name, value]) => `${name}=${value}`).sort()
  if (asked.services) return services.map(([name]) => name).sort()
  if (asked.volumes) return Object.keys(project.volumes)
  if (asked.models) return Object.values(project.models).map(({ model = '' }) => model)
  if (asked.networks) return Object.keys(project.networks)
  if (asked.images)
    return Object.entries<Service>({ ...project.services, ...project.jobs }).flatMap(([name, service]) => {
      const own = imageName(project, name, service)
      return [own, ...(service.pre_start ?? []).flatMap(({ image = own }) => (image === own ? [] : [image]))]
    })
  if (asked.profiles)
    return [
      ...new Set([...services, ...Object.entries(project.disabled)].flatMap(([, { profiles = [] }]) => profiles)),
    ].sort()
  if (asked.hash === undefined) return undefined
  const wanted = asked.hash === '*' ? services.map(([name]) => name) : asked.hash.split(',')
  return Object.entries(selectServices(project, wanted).services)
    .filter(([name]) => wanted.includes(name))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, service]) => `${name} ${serviceHash(service)}`)
}
