import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { formatKey } from '#client/config/contexts/portable-key.js'
import { ContextStore } from '#client/config/contexts/store.js'
import type { Role } from '#model/access/user.js'
import type { WhoamiJson } from '#model/access/user-json.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../eventually.js'

export const labApiPort = 2378

export interface LabUser {
  name: string
  /** The value of `SKEP_KEY`. */
  key: string
  tls: { ca: string; cert: string; key: string }
  /** The variables with which `skep` and `docker` use exactly this manager as the user. */
  env(manager: LabHost): NodeJS.ProcessEnv
}

/** Opens the API port unless it is open, and waits until all managers listen on it. */
export async function openApiPort(manager: LabHost): Promise<void> {
  const listManagers = async (): Promise<string[]> =>
    (JSON.parse((await manager.api('GET', '/skep/v1/whoami')).body) as WhoamiJson).Managers
  if ((await listManagers()).length > 0) return
  await manager.skep('swarm', 'update', '--api-port', String(labApiPort))
  await eventually('all managers listen on the API port', async () => {
    // A TLS port answers plain HTTP with an error page.
    const answers = await Promise.allSettled(
      (await listManagers()).map((address) => manager.http(`http://${address}/`)),
    )
    return answers.length > 0 && answers.every(({ status }) => status === 'fulfilled')
  })
}

/** Creates a user with a key. The host of `manager` also gets a context with the user's name. */
export async function addLabUser(
  manager: LabHost,
  name: string,
  role: Role,
  stacks: readonly string[] = [],
): Promise<LabUser> {
  await openApiPort(manager)
  const invitation = await manager.skep(
    'user',
    'create',
    name,
    '--role',
    role,
    ...stacks.map((one) => `--stack=${one}`),
  )
  await manager.skep('context', 'join', name, invitation)
  const context = new ContextStore(join(manager.folder, 'skep-config')).get(name)
  const folder = dirname(context.tls?.key ?? '')
  const read = (part: string): string => readFileSync(join(folder, `${part}.pem`), 'utf8')
  const tls = { ca: read('ca'), cert: read('cert'), key: read('key') }
  return {
    name,
    tls,
    key: formatKey({ ...tls, managers: [...(context.managers ?? [])] }),
    env: ({ ipv4 }) => ({
      DOCKER_HOST: `tcp://${ipv4}:${labApiPort}`,
      DOCKER_TLS_VERIFY: '1',
      DOCKER_CERT_PATH: folder,
    }),
  }
}
