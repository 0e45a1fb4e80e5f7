import { invalid, notFound } from '#base/errors.js'
import { formatClaim, parseClaim } from '#model/access/claims.js'
import {
  encodeIdentity,
  issuersPath,
  signInBytesMax,
  signInPath,
  type IssuerChangeJson,
  type IssuerSavedJson,
  type IssuersJson,
  type IssuerSpecJson,
  type RuleJson,
  type RuleSpecJson,
  type SignedInJson,
  type SignInJson,
} from '#model/access/issuer-json.js'
import type { IssuerRule, IssuerSpec, RuleSpec } from '#model/access/issuer.js'
import { shortKeyId } from '#model/access/user-json.js'
import { roles } from '#model/access/user.js'
import { complete, count, listOf, maybe, oneOf, text } from '#model/schema/json-check.js'
import type { ApiDeps } from '../backends.js'
import type { Handler, Route } from '../route.js'
import { userConnectionOf } from './user-connection.js'

const issuerSettings = {
  ClientID: maybe(text),
  PublicSecret: maybe(text),
  Scopes: maybe(listOf(text)),
  RedirectPort: maybe(count),
  CACert: maybe(text),
}
const issuerSpec = complete<IssuerSpecJson>({ Name: text, URL: text, ...issuerSettings })
const issuerChange = complete<IssuerChangeJson>({ URL: maybe(text), ...issuerSettings })
const ruleSpec = complete<RuleSpecJson>({
  Claims: listOf(text),
  User: maybe(text),
  Role: maybe(oneOf(...roles)),
  Stacks: maybe(listOf(text)),
  KeySeconds: maybe(count),
})
const signInBody = complete<SignInJson>({
  IDToken: text,
  AccessToken: maybe(text),
  PublicKey: text,
  KeyName: maybe(text),
})

/** Not in Docker's API: the issuers of OpenID Connect, their rules, and the exchange of a token for a key. */
export function issuerRoutes({ swarm, users }: Pick<ApiDeps, 'swarm' | 'users'>): Route[] {
  const list: Handler = async (exchange) => {
    const issuers = await swarm.control().listIssuers()
    exchange.json(200, {
      Address: users.swarmAddress(),
      Issuers: issuers.map((one) => ({ ...encodeIssuer(one), Rules: one.rules.map(encodeRule) })),
    } satisfies IssuersJson)
  }

  const add: Handler = async (exchange) => {
    const spec = decodeIssuer(await exchange.readJson(issuerSpec))
    const warnings = await users.checkIssuer(spec)
    await swarm.control().addIssuer(spec, exchange.actor)
    exchange.json(201, { Warnings: warnings } satisfies IssuerSavedJson)
  }

  const update: Handler = async (exchange) => {
    using _held = userConnectionOf(exchange)?.hold()
    const [name, change] = [exchange.param('name'), await exchange.readJson(issuerChange)]
    const before = (await swarm.control().listIssuers()).find(({ id }) => id === name)
    if (!before) throw notFound(`issuer ${name} not found: "skep issuer ls" shows the issuers`)
    const spec = applyChange(before, change)
    const warnings = await users.checkIssuer(spec)
    const ended = await swarm.control().updateIssuer(spec, before.meta.version, exchange.actor)
    if (ended > 0)
      warnings.push(
        `${ended === 1 ? '1 key was' : `${ended} keys were`} removed, because issuer ${name} has another ${spec.url === before.url ? 'client' : 'URL'}. People sign in again with "skep context login"`,
      )
    exchange.json(200, { Warnings: warnings } satisfies IssuerSavedJson)
  }

  const remove: Handler = async (exchange) => {
    using _held = userConnectionOf(exchange)?.hold()
    await swarm.control().removeIssuer(exchange.param('name'), exchange.actor)
    exchange.empty(204)
  }

  const addRule: Handler = async (exchange) => {
    const rule = decodeRule(await exchange.readJson(ruleSpec))
    exchange.json(201, { ID: await swarm.control().addIssuerRule(exchange.param('name'), rule, exchange.actor) })
  }

  const removeRule: Handler = async (exchange) => {
    using _held = userConnectionOf(exchange)?.hold()
    await swarm.control().removeIssuerRule(exchange.param('name'), exchange.param('id'), exchange.actor)
    exchange.empty(204)
  }

  /** Lists the issuers at which people sign in, with the settings of their public clients. None of it is confidential. */
  const listForPeople: Handler = (exchange) => {
    const issuers = users.listIssuers().filter(({ clientId }) => clientId !== '')
    exchange.json(
      200,
      issuers.map((one) => ({ ...encodeIssuer(one), ...(one.publicSecret && { PublicSecret: one.publicSecret }) })),
    )
  }

  const signIn: Handler = async (exchange) => {
    const body = await exchange.readJson(signInBody)
    const { IDToken: idToken, AccessToken: accessToken = '', PublicKey: publicKeyPem, KeyName: keyName = '' } = body
    if (idToken.length + accessToken.length > signInBytesMax)
      throw invalid(`the tokens of a sign-in may have ${signInBytesMax} bytes`)
    const verified = await users.verifyToken({
      idToken,
      accessToken,
      publicKeyPem,
      keyName,
      onIdentified: (issuer, identity) => exchange.audited?.noteClient({ SignIn: encodeIdentity(issuer, identity) }),
      onRefused: (refused) => swarm.control().refuseSignIn(refused),
    })
    const { user, keyId, certPem, lifetimeMs } = await swarm.control().signIn(verified)
    exchange.audited?.noteClient({ User: user, Object: user, Key: shortKeyId({ ID: keyId }) })
    exchange.json(201, { User: user, Certificate: certPem, KeySeconds: lifetimeMs / 1000 } satisfies SignedInJson)
  }

  return [
    { method: 'GET', path: issuersPath, handle: list },
    { method: 'POST', path: issuersPath, handle: add },
    { method: 'POST', path: `${issuersPath}/:name`, handle: update },
    { method: 'DELETE', path: `${issuersPath}/:name`, handle: remove },
    { method: 'POST', path: `${issuersPath}/:name/rules`, handle: addRule },
    { method: 'DELETE', path: `${issuersPath}/:name/rules/:id`, handle: removeRule },
    { method: 'GET', path: signInPath, handle: listForPeople },
    { method: 'POST', path: signInPath, handle: signIn },
  ]
}

function decodeIssuer({
  Name,
  URL,
  ClientID = '',
  PublicSecret,
  Scopes = [],
  RedirectPort = 0,
  CACert = '',
}: IssuerSpecJson): IssuerSpec {
  const scopes = ClientID !== '' && Scopes.length === 0 ? ['profile', 'email'] : Scopes
  const secret = PublicSecret !== undefined && { publicSecret: PublicSecret }
  return { id: Name, url: URL, clientId: ClientID, ...secret, scopes, redirectPort: RedirectPort, caPem: CACert }
}

function applyChange(before: IssuerSpec, change: IssuerChangeJson): IssuerSpec {
  const { URL = before.url, ClientID = before.clientId, CACert = before.caPem } = change
  // A secret belongs to one client, and an issuer without a client has no scopes or redirect port.
  const secret = change.PublicSecret ?? (ClientID === before.clientId ? before.publicSecret : '')
  const { Scopes = ClientID ? before.scopes : [], RedirectPort = ClientID ? before.redirectPort : 0 } = change
  const settings = { URL, ClientID, Scopes, RedirectPort, CACert, ...(secret && { PublicSecret: secret }) }
  return decodeIssuer({ Name: before.id, ...settings })
}

function encodeIssuer({ id, url, clientId, scopes, redirectPort, caPem }: IssuerSpec): IssuerSpecJson {
  return {
    Name: id,
    URL: url,
    ...(clientId && { ClientID: clientId, Scopes: scopes }),
    ...(redirectPort > 0 && { RedirectPort: redirectPort }),
    ...(caPem && { CACert: caPem }),
  }
}

function decodeRule({ Claims, User, Role, Stacks = [], KeySeconds = Role ? 86_400 : 3_600 }: RuleSpecJson): RuleSpec {
  if (!Role && Stacks.length > 0) throw invalid('--stack needs --role: with --user, the stacks of that user apply')
  return {
    claims: [...new Set(Claims)].map(parseClaim),
    ...(User && { user: User }),
    ...(Role && { rights: { role: Role, stacks: Stacks } }),
    keyLifetimeMs: KeySeconds * 1000,
  }
}

function encodeRule({ id, claims, user, rights, keyLifetimeMs }: IssuerRule): RuleJson {
  return {
    ID: id,
    Claims: claims.map(formatClaim),
    ...(user && { User: user }),
    ...(rights && { Role: rights.role, Stacks: [...rights.stacks] }),
    KeySeconds: keyLifetimeMs / 1000,
  }
}
