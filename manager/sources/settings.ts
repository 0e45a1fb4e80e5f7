import { invalid } from '#base/errors.js'
import { findHostKeys, parseRepositoryAddress } from '#model/stacks/repository-address.js'
import type { SourceChange } from '#model/stacks/source-requests.js'
import type { Repository, SourceSettings } from '#model/stacks/stack-source.js'
import { createDeployKey } from '#pki/deploy-key.js'

/** Measured as JSON. Each new commit writes the record again. */
const settingsCharsMax = 100_000
const nameLengthMax = 255

/** The settings after a change. Throws `invalid`. */
export function changeSettings(old: SourceSettings | undefined, change: SourceChange): SourceSettings {
  const { branch = old?.branch ?? '', directory = old?.directory ?? '' } = change
  // git-check-ref-format(1)
  if (branch.length > nameLengthMax || /^[-/]|[\p{Cc} ~^:?*[\\]|\.\.|@\{|\/\/|[/.]$/u.test(branch))
    throw invalid(`invalid branch ${quote(branch)}: give its name as "git branch" lists it`)
  if (directory.split('/').includes('..') || !isRelative(directory))
    throw invalid(`invalid directory ${quote(directory)}: give a path from the top of the repository`)
  const wrongFile = change.files.find((file) => ['', '-'].includes(file) || !isRelative(file))
  if (wrongFile !== undefined)
    throw invalid(`invalid Compose file ${quote(wrongFile)}: give a path from the stack's directory in the repository`)
  const settings = {
    repository: changeRepository(old?.repository, change),
    branch,
    directory,
    files: change.files.length > 0 ? change.files : (old?.files ?? []),
    variables: changeVariables(old?.variables ?? {}, change),
  }
  if (JSON.stringify(settings).length > settingsCharsMax)
    throw invalid(`the variables and certificates of a stack may have ${settingsCharsMax} characters: use secrets`)
  return settings
}

/** Credentials stay only with their URL, or a deployer could send an admin's token elsewhere. */
function changeRepository(old: Repository | undefined, change: SourceChange): Repository {
  const { stack, url = old?.url } = change
  if (url === undefined) throw invalid(`stack ${stack} follows no repository yet: give its URL`)
  const { isSsh, host } = parseRepositoryAddress(url)
  const kept = old?.url === url ? old : undefined
  const blank = { url, username: '', password: '', caCertificate: '', hostKeys: [], privateKey: '', publicKey: '' }
  if (!isSsh) {
    const { username = kept?.username ?? '', password = kept?.password ?? '' } = change
    const { caCertificate = kept?.caCertificate ?? '' } = change
    if (change.hostKeys.length > 0) throw invalid('--host-key is only for a repository that is read over ssh')
    if (/[\p{Cc}:]/u.test(username) || /\p{Cc}/u.test(password))
      throw invalid('the user name and the password must be one line each, and the name may have no ":"')
    if (!/^$|-----BEGIN CERTIFICATE-----/.test(caCertificate) || caCertificate.includes('\0'))
      throw invalid('the CA certificate is not in PEM format')
    return { ...blank, username, password, caCertificate }
  }
  if (change.username || change.password || change.caCertificate)
    throw invalid(
      'a repository is read over ssh with a deploy key: leave out --username, --password-stdin and --cacert',
    )
  const given = findHostKeys(change.hostKeys.join('\n'))
  const hostKeys = change.hostKeys.length > 0 ? given : (kept?.hostKeys ?? [])
  if (hostKeys.length === 0) {
    const server = host.replace(/^(.+):(\d+)$/, '-p $2 $1').replace(/[[\]]/g, '')
    throw invalid(
      `the host key of ${host} is not known. Compare the output of "ssh-keyscan ${server}" with the keys that its operator publishes, and give one with --host-key`,
    )
  }
  const { privateKey, publicKey } = old?.privateKey ? old : createDeployKey(`skep-${stack}`)
  return { ...blank, hostKeys, privateKey, publicKey }
}

function changeVariables(old: Record<string, string>, change: SourceChange): Record<string, string> {
  const variables = new Map(Object.entries(old))
  for (const name of change.removedVariables)
    if (!variables.delete(name)) throw invalid(`stack ${change.stack} has no variable ${quote(name)}`)
  for (const [name, value] of Object.entries(change.variables)) {
    // The name is not repeated: by a slip of the shell, it may be a value.
    if (!/^[a-z_][\w.-]*$/i.test(name) || name === '__proto__')
      throw invalid('the name of a variable may have letters, digits, "_", "." and "-", and no digit at its start')
    variables.set(name, value)
  }
  return Object.fromEntries(variables)
}

const isRelative = (path: string): boolean => path.length <= nameLengthMax && !/^\/|\p{Cc}/u.test(path)
const quote = (text: string): string => JSON.stringify(text.slice(0, nameLengthMax))
