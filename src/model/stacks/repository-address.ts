import { invalid } from '#base/errors.js'

/** The URL of a git repository. `prefix` and `path` together are all of it. */
export interface RepositoryAddress {
  isSsh: boolean
  /** In lower case, with its port if the URL has one. */
  host: string
  prefix: string
  path: string
}

const host = String.raw`(?:[a-z\d][\w.-]*|\[[\da-f:]+\])`
const user = String.raw`\w[\w.-]*@`
const path = String.raw`([\w.~/][\w.~/+%@=-]*)`

/** The forms of git-clone(1) in which git, curl and ssh all find the same host, and read nothing as an option. */
const forms = [
  String.raw`^(https://(${host}(?::\d{1,5})?)/)${path}$`,
  String.raw`^(ssh://(?:${user})?(${host}(?::\d{1,5})?)/)${path}$`,
  `^(${user}(${host}):)${path}$`,
].map((form) => new RegExp(form, 'i'))

const lengthMax = 1_000

/** Throws `invalid`, without repeating the URL, because it may have a token. */
export function parseRepositoryAddress(url: string): RepositoryAddress {
  if (/^https?:\/\/[^/]*@/i.test(url))
    throw invalid('the URL of the repository has credentials. Give them with --username and --password-stdin instead')
  for (const [at, form] of url.length > lengthMax ? [] : forms.entries()) {
    const [, prefix, found = '', rest = ''] = form.exec(url) ?? []
    if (prefix !== undefined) return { isSsh: at > 0, host: found.toLowerCase(), prefix, path: rest }
  }
  throw invalid('invalid URL of a repository: write https://HOST/PATH, USER@HOST:PATH or ssh://USER@HOST:PORT/PATH')
}

/** The keys in lines of `ssh-keyscan`, `known_hosts` or a public key's file, each as `TYPE BASE64`. */
export function findHostKeys(text: string): string[] {
  // A line with a marker names an authority, or a key that was revoked (sshd(8)).
  const lines = text.split('\n').filter((line) => !/^\s*[#@]/.test(line))
  const key = /(?:^|\s)((?:ssh-(?:ed25519|rsa)|ecdsa-sha2-nistp\d{3}) AAAA[\w+/]+=*)(?:\s|$)/
  return lines.flatMap((line) => key.exec(line)?.[1] ?? [])
}
