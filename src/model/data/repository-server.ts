import { parseRepository } from './backup-repository.js'

export interface RepositoryServer {
  /** A name in lower case, or an address without brackets. */
  host: string
  port: number
}

/** Undefined for a directory. Throws `invalid` as `parseRepository` does. */
export function serverOf(text: string): RepositoryServer | undefined {
  const repository = parseRepository(text)
  if (repository.kind === 'directory') return undefined
  if (repository.kind === 'sftp') return { host: repository.host.toLowerCase(), port: Number(repository.port) }
  const [, scheme, name, address, port] = /^s3:(?:(https?):\/\/)?(?:([\w.-]+)|\[(.*?)\])(?::(\d+))?/.exec(text) ?? []
  return { host: (name ?? address ?? '').toLowerCase(), port: Number(port ?? (scheme === 'http' ? 80 : 443)) }
}

export function isLoopbackHost(host: string): boolean {
  return /^(127\.\d+\.\d+\.\d+|0\.0\.0\.0|::1?|(.*\.)?localhost)$/.test(host)
}
