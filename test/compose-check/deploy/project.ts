import { seededRng, type Rng } from '#base/rng.js'
import { merge, pickWith, type Draft, type DraftService, type Feature, type Mapping } from './draft.js'
import { lifecycleFeatures } from './features/lifecycle.js'
import { limitFeatures } from './features/limits.js'
import { namespaceFeatures, networkFeatures } from './features/network.js'
import { processFeatures } from './features/process.js'
import { storageFeatures } from './features/storage.js'

/** In this order, so that each can tell whether it fits what the service has. */
export const features: readonly Feature[] = [
  ...namespaceFeatures,
  ...networkFeatures,
  ...processFeatures,
  ...limitFeatures,
  ...storageFeatures,
  ...lifecycleFeatures,
]

/** A seed's project, with the files of each of its three deployments. */
export interface Project extends Draft {
  versions: Draft['files'][]
}

/** Up to 250 seeds in a row have different names, ports and subnets, so that they can run on the same hosts. */
export function generateProject(seed: number): Project {
  const rng = seededRng(seed)
  const pick = pickWith(rng)
  const project: Draft = {
    seed,
    name: `app${seed}`,
    keys: { name: `app${seed}`, ...pick({}, { version: '3.8' }) },
    services: [],
    files: {},
    variables: {},
    flags: [],
    external: { volumes: [], networks: [], directories: [] },
  }
  for (const name of [...pick([], [], [], [], ['seed']), ...pick(['web'], ['db', 'web'])])
    addService(project, name, rng)
  // Compose refuses a config from a variable in an included file.
  const isSplit = rng.below(100) < 10 && !JSON.stringify(project.keys['configs'] ?? {}).includes('environment')
  const versions = [0, 1, 2].map((version) => {
    if (version > 0) for (const service of project.services) edit(service, version, rng)
    return structuredClone(filesOf(project, isSplit))
  })
  return { ...project, versions }
}

function addService(project: Draft, name: string, rng: Rng): void {
  const pick = pickWith(rng)
  const earlier = project.services.filter(({ isOneShot }) => !isOneShot)
  const port = 10_000 + (project.seed % 1000) * 20 + project.services.length * 5
  const isOneShot = name === 'seed'
  const image = isOneShot ? 'probe:1' : pick('probe:1', 'probe:1', 'keeper:1')
  const service: DraftService = {
    name,
    port,
    keys: { image, environment: { PROJECT: project.name, SERVICE: name, PORT: String(port) } },
    isOneShot,
    isSingle: isOneShot || rng.below(100) < 85,
    names: [name, `${project.name}-${name}-1`],
    stores: image === 'keeper:1' ? ['/own', '/state'] : ['/own'],
    borrowed: [],
    checks: {},
    settings: {},
    published: [],
    changedIn: [0],
    shownBy: [],
  }
  project.services.push(service)
  if (isOneShot) {
    merge(service.keys, {
      environment: { ONE_SHOT: 'yes' },
      ...pick({}, {}, { restart: 'no' }, { restart: 'on-failure' }),
    })
    return
  }
  const scene = { service, earlier, project, pick }
  for (const feature of features) {
    if (rng.below(100) >= feature.percent || feature.fits?.(scene) === false) continue
    merge(service.keys, feature.add(scene))
    service.shownBy.push(feature.shownBy)
  }
}

/** Leaves a service as it is, or changes a variable, the image or the number of replicas. */
function edit({ keys, isSingle, changedIn }: DraftService, version: number, rng: Rng): void {
  const before = JSON.stringify(keys)
  const roll = rng.below(100)
  if (roll < 25) merge(keys, { environment: { REVISION: String(version) } })
  else if (roll < 40 && typeof keys['image'] === 'string') keys['image'] = keys['image'].replace(':1', ':2')
  // The second host is there by now, and could take the new replica.
  if (version === 2 && !isSingle && !JSON.stringify(keys).includes('"replicas"')) keys['scale'] = 2
  if (JSON.stringify(keys) !== before) changedIn.push(version)
}

/** With `isSplit`, the services are in a file that the main one includes. */
function filesOf({ keys, services, files }: Draft, isSplit: boolean): Draft['files'] {
  const { name, ...rest } = keys
  // No command names this service's profile, so it must never start.
  const unused = {
    image: 'probe:1',
    profiles: ['unused'],
    environment: { PROJECT: name, SERVICE: 'unused', ONE_SHOT: 'yes' },
  }
  const body: Mapping = {
    ...rest,
    services: { ...Object.fromEntries(services.map((one) => [one.name, one.keys])), unused },
  }
  if (!isSplit) return { ...files, 'compose.yml': { name, ...body } }
  const include = [{ path: 'parts/services.yml', project_directory: '.', env_file: '.env' }]
  return { '.env': '', ...files, 'parts/services.yml': body, 'compose.yml': { name, include } }
}
