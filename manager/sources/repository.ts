/** A token or deploy key may read many repositories. These rules keep it with those that its giver has named. */
import { invalid, StatusError } from '#base/errors.js'
import { findHostKeys } from '#model/stacks/host-keys.js'
import {
  isAzureDevOps,
  isSameServer,
  locateSubmodule,
  parseRepositoryAddress,
  type RepositoryAddress,
} from '#model/stacks/repository-address.js'
import type { SourceChange } from '#model/stacks/source-requests.js'
import type { Repository } from '#model/stacks/stack-source.js'
import { createDeployKey } from '#pki/deploy-key.js'

const blank = { username: '', password: '', caCertificate: '', hostKeys: [], privateKey: '', publicKey: '' }

/** The repository after a change. Credentials stay only with their URL. Throws `invalid` and `forbidden`. */
export function changeRepository(old: Repository | undefined, change: SourceChange, isAdmin: boolean): Repository {
  const { stack, url = old?.url } = change
  if (url === undefined) throw invalid(`stack ${stack} follows no repository yet: give its URL`)
  const address = parseRepositoryAddress(url)
  const kept = old?.url === address.url ? old : undefined
  const credentials = address.isSsh ? changeSsh(kept, change, address) : changeHttps(kept, change, address)
  // A new token may reach only the submodules that are named with it, so the earlier list is dropped.
  const earlier = change.password && change.password !== kept?.password ? undefined : kept
  const named = earlier?.submodules ?? []
  const submodules = change.submodules?.length ? listSubmodules(address, change.submodules) : named
  const next = { url: address.url, ...blank, ...credentials, submodules, hasNamedSubmodules: true }
  if (isAdmin || change.password || !(earlier?.password || earlier?.privateKey)) return next
  if (submodules.some((one) => !named.includes(one))) throw refuseWithStored(address, 'name further repositories for')
  // With a certificate of one's own, any server could pass for the repository's.
  if (next.caCertificate !== earlier.caCertificate) throw refuseWithStored(address, 'change the CA certificate for')
  return next
}

function refuseWithStored({ isSsh }: RepositoryAddress, action: string): Error {
  const stored = isSsh ? 'deploy key' : 'token. Give the token again with --password-stdin'
  return new StatusError('forbidden', `only an admin may ${action} the stored ${stored}`)
}

function changeHttps(
  kept: Repository | undefined,
  change: SourceChange,
  address: RepositoryAddress,
): Partial<Repository> {
  const { password = kept?.password ?? '', caCertificate = kept?.caCertificate ?? '' } = change
  if (address.username !== '' && !change.password && address.username !== kept?.username)
    throw invalid(
      'the URL of the repository has a user name or a token. Give the token with --password-stdin, or leave out all before the "@" for a public repository',
    )
  const { username = address.username || (kept?.username ?? '') } = change
  if (change.hostKeys.length > 0) throw invalid('--host-key is only for a repository that is read over ssh')
  if (/[\p{Cc}:]/u.test(username) || /\p{Cc}/u.test(password))
    throw invalid('the user name and the password must be one line each, and the name may have no ":"')
  if (!/^$|-----BEGIN CERTIFICATE-----/.test(caCertificate) || caCertificate.includes('\0'))
    throw invalid('the CA certificate is not in PEM format')
  return { username, password, caCertificate }
}

function changeSsh(
  kept: Repository | undefined,
  change: SourceChange,
  address: RepositoryAddress,
): Partial<Repository> {
  // learn.microsoft.com/azure/devops/repos/git/use-ssh-keys-to-authenticate
  if (!kept && isAzureDevOps(address))
    throw invalid(
      'Azure DevOps takes only RSA keys, and a deploy key is Ed25519. Give the HTTPS URL, and a personal access token with --password-stdin',
    )
  if (change.username || change.password || change.caCertificate)
    throw invalid(
      'a repository is read over ssh with a deploy key: leave out --username, --password-stdin and --cacert',
    )
  const isGiven = change.hostKeys.length > 0
  const hostKeys = isGiven ? findHostKeys(change.hostKeys.join('\n')) : (kept?.hostKeys ?? [])
  if (hostKeys.length === 0) {
    const scan = `"ssh-keyscan ${address.host.replace(/^(.+):(\d+)$/, '-p $2 $1').replace(/[[\]]/g, '')}"`
    throw invalid(
      isGiven
        ? `--host-key takes the key itself, and no file or fingerprint. Give a line that ${scan} prints, in quotes`
        : `the host key of ${address.host} is not known. Compare the output of ${scan} with the keys that its operator publishes, and give one with --host-key`,
    )
  }
  const { privateKey, publicKey } = kept ?? createDeployKey(`skep-${change.stack}`)
  return { hostKeys, privateKey, publicKey }
}

/** As whole URLs. An empty one names nothing, so that the list can be cleared. */
function listSubmodules(own: RepositoryAddress, urls: readonly string[]): string[] {
  if (urls.some((url) => /^(?!\.\.?\/)[^:]+$/.test(url)))
    throw invalid('--submodule takes a URL, and not the path of the submodule. Give its "url" from .gitmodules')
  const addresses = urls.filter((url) => url !== '').map((url) => locateSubmodule(own, url))
  const foreign = addresses.find((address) => !isSameServer(address, own))
  if (foreign)
    throw invalid(
      `the stack's ${own.isSsh ? 'deploy key' : 'token'} is not for ${foreign.url}. Give a URL that begins with ${own.prefix}`,
    )
  return [...new Set(addresses.map(({ url }) => url))]
}
