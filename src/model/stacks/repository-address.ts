import { invalid } from '#base/errors.js'

/** The URL of a git repository. */
export interface RepositoryAddress {
  /** `prefix` and `path` together. It lacks the user name of an HTTPS URL. */
  url: string
  isSsh: boolean
  /** In lower case, with its port if the URL has one. */
  host: string
  prefix: string
  path: string
  /** Bitbucket and Azure DevOps show HTTPS URLs with a user name. Other people write a token there, so never show it. */
  username: string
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
export function parseRepositoryAddress(written: string): RepositoryAddress {
  const [, name = ''] = /^https:\/\/((?:[\w.+-]|%[2-7][\da-f])+)@/i.exec(written) ?? []
  const url = name === '' ? written : written.replace(`${name}@`, '')
  if (/^https?:\/\/[^/]*@/i.test(url))
    throw invalid('the URL of the repository has credentials. Give them with --username and --password-stdin instead')
  for (const [at, form] of written.length > lengthMax ? [] : forms.entries()) {
    const [, prefix, found = '', rest = ''] = form.exec(url) ?? []
    if (prefix !== undefined)
      return { url, isSsh: at > 0, host: found.toLowerCase(), prefix, path: rest, username: decodeURIComponent(name) }
  }
  throw invalid('invalid URL of a repository: write https://HOST/PATH, USER@HOST:PATH or ssh://USER@HOST:PORT/PATH')
}

/** A URL that begins with `./` or `../` is relative to the parent's (gitmodules(5)). Throws `invalid`. */
export function locateSubmodule(parent: RepositoryAddress, url: string): RepositoryAddress {
  const [steps] = /^(?:\.\.?\/)+/.exec(url.slice(0, lengthMax)) ?? []
  if (steps === undefined) return parseRepositoryAddress(url)
  const parts = parent.path.replace(/\/+$/, '').split('/')
  const kept = Math.max(0, parts.length - (steps.split('../').length - 1))
  return parseRepositoryAddress(parent.prefix + [...parts.slice(0, kept), url.slice(steps.length)].join('/'))
}

/** Servers take a path with and without `.git`. Any other difference counts, also `..` or an escape that a server may resolve. */
export function isSameRepository(one: RepositoryAddress, other: RepositoryAddress): boolean {
  const nameOf = ({ prefix, path: rest }: RepositoryAddress): string =>
    prefix.toLowerCase() + rest.replace(/(\.git)?\/?$/, '')
  return nameOf(one) === nameOf(other)
}

export const isSameServer = (one: RepositoryAddress, other: RepositoryAddress): boolean =>
  one.isSsh === other.isSsh && one.host === other.host

export const isAzureDevOps = (address: RepositoryAddress): boolean =>
  /(^|\.)(dev\.azure|visualstudio)\.com(:\d+)?$/.test(address.host)
