import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { invalid } from '#base/errors.js'
import type { BuildLimits } from '#model/engine-api/build.js'
import type { Proxies } from '#registry/proxies.js'
import type { BuildGroup } from '../../runtime/cgroup/build-group.js'
import { serveAgent } from './agent-socket.js'
import type { BuildSession } from './session.js'

/** Credentials for git. */
export interface GitAccess {
  proxies: Proxies
  /** Without it, git runs in the daemon's cgroup. */
  builds?: BuildGroup | undefined
  /** With limits, git follows no redirects, and ssh gets neither the keys nor the settings of the daemon's user. */
  limits?: Pick<BuildLimits, 'checkDownload'> | undefined
  /** The client's session, which may provide tokens and an ssh agent. */
  session?: (() => Promise<BuildSession>) | undefined
}

/** Environment variables for git, valid until disposed. */
export interface GitEnvironment extends AsyncDisposable {
  variables: NodeJS.ProcessEnv
}

/** Settings for all git commands: no prompts, and no programs from the repository. */
export async function gitEnvironment(remote: string, { proxies, session, limits }: GitAccess): Promise<GitEnvironment> {
  const variables: NodeJS.ProcessEnv = {
    PATH: process.env['PATH'] ?? '/usr/bin:/bin',
    HOME: '/nonexistent',
    GIT_TERMINAL_PROMPT: '0',
    GIT_CONFIG_NOSYSTEM: '1',
    GIT_ALLOW_PROTOCOL: 'http:https:git:ssh',
    GIT_SSH_COMMAND: `ssh -o BatchMode=yes${limits ? ' -F none -o IdentityFile=none' : ''}`,
    ...proxies.environment(),
    ...Object.fromEntries(
      ['GIT_SSL_CAINFO', 'SSL_CERT_FILE'].flatMap((name) =>
        process.env[name] === undefined ? [] : [[name, process.env[name]]],
      ),
    ),
  }
  const settings = Object.entries({
    ...(limits && { 'http.followRedirects': 'false' }),
    ...(session && /^https?:\/\//.test(remote) && (await authorization(new URL(remote), await session()))),
  })
  variables['GIT_CONFIG_COUNT'] = String(settings.length)
  for (const [n, [key, value]] of settings.entries())
    Object.assign(variables, { [`GIT_CONFIG_KEY_${n}`]: key, [`GIT_CONFIG_VALUE_${n}`]: value })
  const agent = session && isSsh(remote) ? await agentSocket(await session()) : undefined
  if (agent) variables['SSH_AUTH_SOCK'] = agent.path
  return { variables, [Symbol.asyncDispose]: async () => agent?.[Symbol.asyncDispose]() }
}

/**
 * The secrets of a build for repositories, with BuildKit's names: `GIT_AUTH_HEADER` is the whole header,
 * `GIT_AUTH_TOKEN` a password. With a dot and a host appended, they are for that host. They are passed as environment
 * variables, because everybody can read arguments.
 */
async function authorization(
  { protocol, host, username }: URL,
  session: BuildSession,
): Promise<Record<string, string>> {
  // The address contains the credentials.
  if (username !== '') return {}
  for (const [name, isToken] of [
    [`GIT_AUTH_HEADER.${host}`, false],
    [`GIT_AUTH_TOKEN.${host}`, true],
    ['GIT_AUTH_HEADER', false],
    ['GIT_AUTH_TOKEN', true],
  ] as const) {
    const secret = (await session.secret(name))?.toString('utf8').trim()
    if (secret === undefined || secret === '') continue
    // A newline would start another header.
    if (/[\r\n\0]/.test(secret)) throw invalid(`the secret ${name} has more than one line`)
    const value = isToken ? `basic ${Buffer.from(`x-access-token:${secret}`).toString('base64')}` : secret
    return { [`http.${protocol}//${host}/.extraheader`]: `Authorization: ${value}` }
  }
  return {}
}

function isSsh(remote: string): boolean {
  return remote.startsWith('ssh://') || !remote.includes('://')
}

async function agentSocket(session: BuildSession): Promise<({ path: string } & AsyncDisposable) | undefined> {
  if (!(await session.hasAgent('default'))) return undefined
  const folder = mkdtempSync(join(tmpdir(), 'skep-git-agent-'))
  const remove = (): void => rmSync(folder, { recursive: true, force: true })
  try {
    const served = await serveAgent(session, 'default', folder)
    return {
      path: join(folder, 'agent.sock'),
      [Symbol.asyncDispose]: async () => {
        await served[Symbol.asyncDispose]()
        remove()
      },
    }
  } catch (thrown) {
    remove()
    throw thrown
  }
}
