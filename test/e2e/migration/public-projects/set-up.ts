/** Starts the projects in Docker, as their owner has. */
import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { groupBy } from '#base/group.js'
import { dockerCompose } from '../../../compose-check/check.js'
import { repositoryRoot } from '../../../lab/lab-paths.js'
import { stretchByLoad } from '../../../support/eventually.js'
import type { TwoSwarms } from '../../../support/hosts/docker-swarm.js'
import { startLabRegistry } from '../../../support/registries/lab-registry.js'
import { copyForAllUsers } from '../../../lab/public-copy.js'
import { listImages, postgresDockerfile } from './images.js'
import type { Project } from './projects.js'

export const folderOf = ({ lab }: TwoSwarms, name: string): string => join(lab.folder, 'projects', name)

export async function startInDocker(swarms: TwoSwarms, projects: readonly Project[]): Promise<void> {
  const { host: docker } = swarms.engine(1)
  const env = { DOCKER_HOST: `unix://${docker.socketPath}`, DOCKER_BUILDKIT: '0' }
  const timeoutMs = stretchByLoad(180_000)
  copyForAllUsers(join(repositoryRoot, 'test/data/compose-projects'), folderOf(swarms, ''))
  await swarms.loadIntoDocker(await listImages(projects), [1])
  await docker.runOk('docker', ['build', '-t', 'postgres:15', '-'], { env, input: postgresDockerfile })
  if (projects.some(({ name }) => name === 'immich'))
    appendFileSync(folderOf(swarms, 'immich/.env'), `PINNED_REDIS=${await pushRedis(swarms)}\n`)
  await docker.docker('network', 'create', 'edge')
  for (const { name, usesComposeOne } of projects) {
    const words = [folderOf(swarms, name), usesComposeOne ? 'docker-compose' : dockerCompose]
    await docker.runOk('sh', ['-c', 'cd "$0" && exec "$1" up -d', ...words], { env, timeoutMs })
  }
  for (const [name, behind] of groupBy(projects, ({ proxy }) => proxy?.name))
    if (name !== undefined) await startProxy(swarms, name, behind)
  // No registry has these images, and no container runs them. `migrate check` would rightly call them lost.
  const bases = projects.flatMap(({ app }) => (/^(golang|python|netbox-base):/.test(app.name) ? app.name : []))
  await docker.docker('rmi', 'postgres:bare', ...bases)
}

/** Returns the image's name with its tag and digest. */
async function pushRedis(swarms: TwoSwarms): Promise<string> {
  const { outside } = swarms.lab
  const name = `${(await startLabRegistry(outside, join(outside.folder, 'registry'))).address}/valkey:8`
  await swarms.docker('tag', 'redis:7', name)
  const digest = /sha256:\w+/.exec(await swarms.docker('push', name))?.[0]
  // A pull of such a name leaves no tag.
  await swarms.docker('rmi', name)
  await swarms.docker('pull', `${name}@${digest}`)
  return `${name}@${digest}`
}

/** nginx resolves its backends once, and ends if one has no address. */
async function startProxy(swarms: TwoSwarms, name: string, behind: readonly Project[]): Promise<void> {
  const [first = 'host', ...others] = new Set(behind.flatMap(({ proxy }) => proxy?.network ?? []))
  const port = Number.parseInt(behind[0]?.site ?? '')
  const locations = behind.map((one) => `location /${one.name}/ { proxy_pass http://${one.proxy?.backend}/; }`)
  const file = folderOf(swarms, `${name}.conf`)
  writeFileSync(file, `server { listen ${port}; ${locations.join(' ')} }\n`)
  await swarms.docker(
    ...['create', '--name', name, '--restart', 'unless-stopped', '--network', first],
    ...(first === 'host' ? [] : ['-p', `${port}:${port}`]),
    ...['-v', `${file}:/etc/nginx/conf.d/default.conf:ro`, 'nginx'],
  )
  for (const network of others) await swarms.docker('network', 'connect', network, name)
  await swarms.docker('start', name)
}
