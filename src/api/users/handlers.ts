import { rfc3339 } from '#base/clock.js'
import { invalid, StatusError } from '#base/errors.js'
import { userNameOf } from '#model/access/actor.js'
import { isAddress } from '#model/networks/address-text.js'
import { anyObject, complete, count, flag, listOf, maybe, oneOf, text } from '#model/schema/json-check.js'
import {
  defaultKeyLifetimeMs,
  isRedeemable,
  renewalOf,
  roles,
  type InvitationRequest,
  type StoredInvitation,
  type User,
  type UserKey,
} from '#model/access/user.js'
import { encodeIdentity } from '#model/access/issuer-json.js'
import {
  connectionUserPath,
  redeemPath,
  renewKeyPath,
  whoamiPath,
  type InvitationJson,
  type InvitationSpecJson,
  type KeyJson,
  type RedemptionJson,
  type UserChangeJson,
  type UserJson,
  type UserSpecJson,
  type WhoamiJson,
} from '#model/access/user-json.js'
import type { ApiDeps } from '../backends.js'
import { setConnectionUser } from '../connection-user.js'
import type { Handler, Route } from '../route.js'
import { issuerRoutes } from './issuer-handlers.js'
import { UserConnection, userConnectionOf } from './user-connection.js'

const daySeconds = 86_400
const role = oneOf(...roles)
const texts = maybe(listOf(text))
const lifetimes = { InvitationSeconds: maybe(count), KeySeconds: maybe(count), Renewable: maybe(flag) }
const invitationSpec = complete<InvitationSpecJson>(lifetimes)
const userSpec = complete<UserSpecJson>({ Name: text, Role: role, Stacks: texts, ...lifetimes })
const userChange = complete<UserChangeJson>({
  Role: maybe(role),
  AddStacks: texts,
  RemoveStacks: texts,
  RemoveKeys: texts,
})
const redemption = complete<RedemptionJson>({ Name: text, Secret: text, PublicKey: text, KeyName: maybe(text) })

/** Not in Docker's API: users, their keys, and who a connection belongs to. */
export function userRoutes({ swarm, users, clock }: Pick<ApiDeps, 'swarm' | 'users' | 'clock'>): Route[] {
  const list: Handler = async (exchange) => {
    const all = await swarm.control().listUsers()
    exchange.json(
      200,
      all.map((user) => encodeUser(user, clock.nowMs())),
    )
  }

  const create: Handler = async (exchange) => {
    const body = await exchange.readJson(userSpec)
    const user = { ...decodeInvitation(body.Name, body), role: body.Role, stacks: body.Stacks ?? [] }
    const Invitation = await swarm.control().createUser(user, exchange.actor)
    exchange.json(201, { Invitation } satisfies InvitationJson)
  }

  const invite: Handler = async (exchange) => {
    const request = decodeInvitation(exchange.param('name'), await exchange.readJson(invitationSpec, {}))
    const Invitation = await swarm.control().inviteUser(request, exchange.actor)
    exchange.json(201, { Invitation } satisfies InvitationJson)
  }

  const update: Handler = async (exchange) => {
    const body = await exchange.readJson(userChange)
    const { AddStacks: addStacks = [], RemoveStacks: removeStacks = [], RemoveKeys: removeKeys = [] } = body
    const change = {
      name: exchange.param('name'),
      ...(body.Role && { role: body.Role }),
      addStacks,
      removeStacks,
      removeKeys,
    }
    using _held = userConnectionOf(exchange)?.hold()
    await swarm.control().updateUser(change, exchange.actor)
    exchange.empty(204)
  }

  const remove: Handler = async (exchange) => {
    using _held = userConnectionOf(exchange)?.hold()
    await swarm.control().removeUser(exchange.param('name'), exchange.actor)
    exchange.empty(204)
  }

  const redeem: Handler = async (exchange) => {
    const {
      Name: name,
      Secret: secret,
      PublicKey: publicKeyPem,
      KeyName: keyName = '',
    } = await exchange.readJson(redemption)
    const Certificate = await swarm.control().redeemInvitation({ name, secret, publicKeyPem, keyName })
    exchange.json(201, { Certificate })
  }

  const renewKey: Handler = async (exchange) => {
    await exchange.readJson(anyObject, {})
    const { actor } = exchange
    const key = userConnectionOf(exchange)?.key()
    if (!key || actor.kind !== 'user')
      throw invalid("this connection has no key to renew: choose a user's context with --context, or set SKEP_KEY")
    exchange.json(200, encodeKey(await swarm.control().renewKey({ user: actor.name, keyId: key.id })))
  }

  const whoami: Handler = (exchange) => {
    const { actor, rights } = exchange
    const key = userConnectionOf(exchange)?.key()
    exchange.json(200, {
      Name: userNameOf(actor) ?? '',
      Role: rights.role,
      Stacks: [...rights.stacks],
      ...(key && { Key: encodeKey(key) }),
      Managers: users.listAddresses(),
    } satisfies WhoamiJson)
  }

  /** It succeeds for an unknown user too. The client behind ssh then gets the reason with its own first request. */
  const nameUser: Handler = (exchange) => {
    const { connection, query } = exchange
    if (exchange.actor.kind !== 'socket' || exchange.isFromManager)
      throw new StatusError('forbidden', "only a connection to the daemon's socket can name its user, and only once")
    const [name = '', from = ''] = [query.text('name'), query.text('from')]
    if (name === '') throw invalid('invalid user name: value is empty')
    const origin = isAddress(from) ? `ssh ${from}` : 'socket'
    setConnectionUser(connection, new UserConnection(connection, { kind: 'socket', name }, origin, users))
    exchange.empty(204)
  }

  return [
    { method: 'GET', path: '/skep/v1/users', handle: list },
    { method: 'POST', path: '/skep/v1/users', handle: create },
    { method: 'POST', path: '/skep/v1/users/:name', handle: update },
    { method: 'DELETE', path: '/skep/v1/users/:name', handle: remove },
    { method: 'POST', path: '/skep/v1/users/:name/invitations', handle: invite },
    { method: 'POST', path: redeemPath, handle: redeem },
    { method: 'POST', path: renewKeyPath, handle: renewKey },
    { method: 'GET', path: whoamiPath, handle: whoami },
    { method: 'POST', path: connectionUserPath, handle: nameUser },
    ...issuerRoutes({ swarm, users }),
  ]
}

function decodeInvitation(name: string, spec: InvitationSpecJson): InvitationRequest {
  const {
    InvitationSeconds = daySeconds,
    KeySeconds = defaultKeyLifetimeMs / 1000,
    Renewable: isRenewable = false,
  } = spec
  return { name, lifetimeMs: InvitationSeconds * 1000, keyLifetimeMs: KeySeconds * 1000, isRenewable }
}

function encodeUser(user: User, nowMs: number): UserJson {
  return {
    Name: user.id,
    Role: user.role,
    Stacks: [...user.stacks],
    Keys: user.keys.map((key) => ({ ...encodeKey(key), CreatedAt: rfc3339(key.createdAtMs) })),
    Invitations: user.invitations.filter((one) => isRedeemable(one, nowMs)).map(encodeKey),
    ...(user.origin && { Issuer: user.origin.issuer }),
  }
}

function encodeKey(key: UserKey | StoredInvitation): KeyJson {
  const { id, expiresAtMs, name, lastUsedAtMs, origin }: Omit<UserKey, 'createdAtMs'> = key
  return {
    ID: id,
    ...(expiresAtMs !== undefined && { ExpiresAt: rfc3339(expiresAtMs) }),
    ...(name && { Name: name }),
    ...(lastUsedAtMs !== undefined && { LastUsedAt: rfc3339(lastUsedAtMs) }),
    ...('createdAtMs' in key && renewalOf(key) !== undefined && { Renewable: true }),
    ...(origin && { SignIn: encodeIdentity(origin.issuer, origin.identity) }),
  }
}
