import { unavailable } from '#base/errors.js'
import {
  isAzureDevOps,
  isSameRepository,
  parseRepositoryAddress,
  type RepositoryAddress,
} from '#model/stacks/repository-address.js'
import type { Repository } from '#model/stacks/stack-source.js'
import { Proxies, type ProxySettings } from '#registry/proxies.js'
import { runInSandbox, sandboxUid, type Sandbox, type SandboxEnd } from './sandbox.js'

export interface GitDeps extends Pick<Sandbox, 'mountPoint' | 'builds'> {
  proxies: ProxySettings
}

export interface GitCall {
  args: readonly string[]
  /** The repository or submodule that it connects to. */
  url?: string
  /** A directory of the host that git sees as `/work`. */
  folder?: string
  fileBytesMax?: number
  outputBytesMax?: number
}

/** The host's files that git needs to resolve and verify a server, on the supported distributions. */
const networkFiles = [
  '/etc/hosts',
  '/etc/resolv.conf',
  '/etc/ssl/certs',
  '/etc/ca-certificates',
  '/etc/crypto-policies',
  '/etc/pki/ca-trust',
  '/etc/pki/tls/certs',
  '/var/lib/ca-certificates',
]
const messageLengthMax = 400

/** Whether the credentials were given for this URL. */
export function isNamed({ url: own, submodules = [] }: Repository, url: string): boolean {
  const address = parseRepositoryAddress(url)
  return [own, ...submodules].some((named) => isSameRepository(parseRepositoryAddress(named), address))
}

/** Runs git in a sandbox, without the host's settings. It has the credentials only for a URL that they were given for. */
export function runGit(
  { mountPoint, builds, proxies }: GitDeps,
  repository: Repository,
  { args, url = '', folder, fileBytesMax = 0, outputBytesMax = 1024 ** 2 }: GitCall,
  signal: AbortSignal,
): Promise<SandboxEnd> {
  return runInSandbox(
    {
      mountPoint,
      builds,
      command: ['git', ...args],
      mounts: { ...Object.fromEntries(networkFiles.map((path) => [path, path])), ...(folder && { '/work': folder }) },
      files: filesOf(
        url !== '' && isNamed(repository, url) ? repository : { ...repository, password: '', privateKey: '' },
      ),
      env: {
        GIT_ALLOW_PROTOCOL: 'https:ssh',
        GIT_CONFIG_NOSYSTEM: '1',
        GIT_TERMINAL_PROMPT: '0',
        // curl reads NO_PROXY by other rules than the daemon, and older versions know no networks in it.
        https_proxy: (/^https:/i.test(url) && new Proxies(proxies).of(new URL(url))?.href) || '',
      },
      hasNetwork: true,
      fileBytesMax,
      outputBytesMax,
    },
    signal,
  )
}

/** The keys are those of git-config(1) and ssh_config(5). */
function filesOf(repository: Repository): Record<string, string> {
  const { url, password, caCertificate, hostKeys, privateKey } = repository
  const { isSsh, prefix } = parseRepositoryAddress(url)
  const settings = [
    // A redirect could lead anywhere, with the credentials.
    '[http]\nfollowRedirects = false',
    // One pack is one file, whose size is limited. Checked trees have no second entry that leads through a link.
    '[fetch]\nunpackLimit = 1\nfsckObjects = true\n[fetch "fsck"]\nzeroPaddedFilemode = ignore',
    '[core]\nbigFileThreshold = 16m\n[pack]\nthreads = 1\n[gc]\nauto = 0\n[maintenance]\nauto = false',
    '[init]\ntemplateDir = /home/template\ndefaultBranch = main',
    ...(isSsh ? [] : [`[http "${prefix}"]`]),
    ...(password === '' ? [] : [`extraHeader = Authorization: Basic ${basicCredentials(repository)}`]),
    ...(caCertificate === '' ? [] : ['sslCAInfo = /home/ca.pem\nsslCAPath = /home/template']),
  ]
  return {
    '/etc/passwd': `git:x:${sandboxUid}:${sandboxUid}::/home:/bin/sh\n`,
    '/etc/nsswitch.conf': 'passwd: files\nhosts: files dns\n',
    '/home/.gitconfig': `${settings.join('\n')}\n`,
    // These attributes would make files larger than their blobs.
    '/home/template/info/attributes': '* -ident -working-tree-encoding\n',
    '/home/ca.pem': caCertificate,
    '/home/.ssh/config': 'BatchMode yes\nStrictHostKeyChecking yes\nUpdateHostKeys no\nLogLevel ERROR\n',
    '/home/.ssh/known_hosts': hostKeys.map((key) => `* ${key}\n`).join(''),
    '/home/.ssh/id_ed25519': privateKey,
  }
}

const bitbucket = 'bitbucket.org'

/**
 * GitHub, GitLab, Gitea and Azure DevOps take any name with an access token. Bitbucket's names are in
 * support.atlassian.com/bitbucket-cloud/docs/using-access-tokens and using-api-tokens.
 */
function basicCredentials({ url, username, password }: Repository): string {
  const usual = parseRepositoryAddress(url).host === bitbucket ? 'x-token-auth' : 'git'
  return Buffer.from(`${username || usual}:${password}`).toString('base64')
}

/** Servers hide a private repository in several ways: they ask for a login, deny that it exists, or show a login page. */
export function isAccessRefused({ code, stderr }: SandboxEnd): boolean {
  return code !== 0 && /could not read Username|returned error: (30\d|40[134])|repository '.*' not found/.test(stderr)
}

/** What git prints, and what that means for a server. */
const knownFailures: readonly (readonly [RegExp, (server: RepositoryAddress) => string])[] = [
  [
    /Host key verification failed/,
    () => "the server's host key is not the pinned one. If it was replaced, give the new one with --host-key",
  ],
  [
    /Permission denied \(.*publickey/,
    () => 'the server refuses the deploy key. Add the key that "skep stack source" shows to the repository',
  ],
  [
    /could not read Username|returned error: 40[13]/,
    ({ host }) =>
      host === bitbucket
        ? 'the server refuses access. Give a valid token with --password-stdin, and --username x-token-auth for an access token or --username x-bitbucket-api-token-auth for an API token'
        : 'the server refuses access. Give a valid token with --password-stdin, and --username if the server needs a name with it',
  ],
  [
    /returned error: 30\d/,
    (server) =>
      isAzureDevOps(server)
        ? 'the server redirects, as it does to its sign-in page. Give a valid personal access token with --password-stdin'
        : 'the server redirects to another address. Give the final URL, which usually ends with .git',
  ],
]

/** The error for a failed call, in one line. The server has written parts of it, and may repeat the credentials. */
export function gitFailure(repository: Repository, { code, stderr }: SandboxEnd): Error {
  if (code === null) return unavailable("the server's answer is too long")
  const known = knownFailures.find(([pattern]) => pattern.test(stderr))?.[1](parseRepositoryAddress(repository.url))
  const secrets = repository.password === '' ? [] : [basicCredentials(repository), repository.password]
  const text = secrets
    .reduce((rest, secret) => rest.replaceAll(secret, '[hidden]'), stderr)
    .replace(/^fatal: Could not read from remote repository\.[^]*/m, '')
    .replace(/^(fatal|error): /gm, '')
    .replace(/:\/\/[^/\s]*@/g, '://')
    .replace(/[\p{Cc}\s]+/gu, ' ')
    .trim()
  return unavailable(known ?? (text.slice(0, messageLengthMax) || `git exited with code ${code}`))
}
