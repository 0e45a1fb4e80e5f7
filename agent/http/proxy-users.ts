import { messageOf } from '#base/errors.js'
import { parseHtpasswd } from '#model/http/htpasswd.js'
import { idOf } from './proxy-maps.js'

/** The lines of a `userlist` section, by the ID of its secret's name. */
export type UserLists = ReadonlyMap<string, readonly string[]>

/** The users of each secret, and a sentence for each secret that cannot be used. */
export function buildUserLists(users: ReadonlyMap<string, string>): { lists: UserLists; problems: string[] } {
  const lists = new Map<string, string[]>()
  const problems: string[] = []
  for (const secret of [...users.keys()].sort()) {
    try {
      const hashes = parseHtpasswd(Buffer.from(users.get(secret) ?? ''))
      lists.set(
        idOf(secret),
        [...hashes].map(([user, hash]) => `user '${user}' password '${hash}'`),
      )
    } catch (thrown) {
      problems.push(`cannot use the secret ${secret}: ${messageOf(thrown)}`)
    }
  }
  return { lists, problems }
}
