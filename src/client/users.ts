import type { Duplex } from 'node:stream'
import { errorCodeOf, invalid, unavailable } from '#base/errors.js'
import {
  connectionUserPath,
  renewKeyPath,
  whoamiPath,
  type InvitationJson,
  type InvitationSpecJson,
  type KeyJson,
  type UserChangeJson,
  type UserJson,
  type UserSpecJson,
  type WhoamiJson,
} from '#model/access/user-json.js'
import type { Client } from './client.js'

const usersPath = '/skep/v1/users'
const headBytesMax = 16 * 1024

/** Not in Docker's API: users and their keys. */
export class UsersClient {
  constructor(private readonly client: Client) {}

  list(): Promise<UserJson[]> {
    return this.call('GET', usersPath)
  }

  create(spec: UserSpecJson): Promise<InvitationJson> {
    return this.call('POST', usersPath, spec)
  }

  async invite(name: string, spec: InvitationSpecJson = {}): Promise<InvitationJson> {
    return this.call('POST', `${userPath(name)}/invitations`, spec)
  }

  async update(name: string, change: UserChangeJson): Promise<void> {
    await this.call('POST', userPath(name), change)
  }

  async remove(name: string): Promise<void> {
    await this.call('DELETE', userPath(name))
  }

  /** Renews the key with which this client connects. */
  renewKey(): Promise<KeyJson> {
    return this.client.json('POST', renewKeyPath, { body: {} })
  }

  /** Docker's engine has no users, so each of its clients is an admin. */
  async whoami(): Promise<WhoamiJson> {
    try {
      return await this.client.json('GET', whoamiPath)
    } catch (thrown) {
      if (errorCodeOf(thrown) !== 'no-route') throw thrown
      return { Name: '', Role: 'admin', Stacks: [], Managers: [] }
    }
  }

  /** A connection to the daemon's socket that has only this user's rights. `from` is the address of their ssh client. */
  async connectAs(name: string, from = ''): Promise<Duplex> {
    // Node's HTTP client would not hand the connection back.
    const connection = await this.client.http.connection()
    const query = new URLSearchParams({ name, from }).toString()
    connection.write(`POST ${connectionUserPath}?${query} HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n`)
    const status = /^HTTP\/1\.1 (.*)/.exec(await readHead(connection))?.[1] ?? 'no answer'
    if (status.startsWith('204 ')) return connection
    connection.destroy()
    throw unavailable(
      `cannot connect as user ${JSON.stringify(name)} (${status}): it needs a name, and a manager's socket`,
    )
  }

  private call<T>(method: string, path: string, body?: object): Promise<T> {
    return this.client.json(method, path, body && { body })
  }
}

function userPath(name: string): string {
  if (name === '') throw invalid('invalid user name: value is empty')
  return `${usersPath}/${encodeURIComponent(name)}`
}

/** The headers of an answer. Empty if they do not end. */
async function readHead(connection: Duplex): Promise<string> {
  let head = ''
  for await (const chunk of connection.iterator({ destroyOnReturn: false })) {
    head += String(chunk)
    if (head.includes('\r\n\r\n')) return head
    if (head.length > headBytesMax) break
  }
  return ''
}
