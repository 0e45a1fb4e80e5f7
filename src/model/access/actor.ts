/** Who asks for a change, as far as a daemon can know. */
export type Actor =
  /** A client without a certificate: on the daemon's socket, also over ssh, or on plain TCP. Nothing proves its name. */
  | { kind: 'socket'; name?: string }
  /** A client with a TLS certificate, by its common name. */
  | { kind: 'tls'; name: string }
  /** A user of the swarm, with a key or over ssh. */
  | { kind: 'user'; name: string }
  /** One of the leader's loops. */
  | { kind: 'loop'; name: string }
  /** The swarm deploys a new commit or digest by itself, or rolls a stack back, with the rights of a deployer of that stack. */
  | { kind: 'follower'; name: 'git' | 'image' | 'rollback'; stack: string }
  /** The request came with a key that the swarm does not know. */
  | { kind: 'unknown' }

/** In this header, the command line says who runs it: `ann@laptop`. The name is for people, and gives no rights. */
export const clientNameHeader = 'x-skep-client'

export const isClientName = (text: unknown): text is string =>
  typeof text === 'string' && /^[\w.-]{1,64}@[\w.-]{1,64}$/.test(text)

export function toClientName(account: string, host: string): string {
  return [account, host].map((part) => part.replaceAll(/[^\w.-]/g, '_').slice(0, 64)).join('@')
}

export const unknownActor: Actor = { kind: 'unknown' }

/** The leader rolls back an admin's failed deployment as a loop, and any other as a follower. This recognizes both. */
export function isUndoActor(actor: Actor): boolean {
  return (actor.kind === 'follower' || actor.kind === 'loop') && actor.name === 'rollback'
}

/** For sentences such as `update by TLS client ci`. */
export function describeActor(actor: Actor): string {
  if (actor.kind === 'user') return `user ${actor.name}`
  if (actor.kind === 'tls') return `TLS client ${actor.name}`
  if (isUndoActor(actor)) return 'the swarm (after a failed deployment)'
  if (actor.kind === 'loop') return `the leader (${actor.name})`
  if (actor.kind === 'follower') return `the swarm (following ${actor.name === 'git' ? 'git' : 'an image'})`
  return actor.kind === 'socket' ? (actor.name ?? "a client of the daemon's socket") : 'an unknown client'
}

/** The one name that the dashboard has for an author: a person's or client's own, or else a description. */
export function nameAuthor(actor: Actor): string {
  const isClient = actor.kind === 'user' || actor.kind === 'tls' || actor.kind === 'socket'
  return (isClient && actor.name) || describeActor(actor)
}

/** The name under which a user or a follower has its rights. Undefined for the others. */
export function userNameOf(actor: Actor): string | undefined {
  if (actor.kind === 'follower') return `follower:${actor.stack}`
  return actor.kind === 'user' ? actor.name : undefined
}
