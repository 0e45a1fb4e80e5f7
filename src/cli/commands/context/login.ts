import { createHash, X509Certificate } from 'node:crypto'
import { invalid, notFound } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { managersOf, readTls } from '#client/config/contexts/endpoint.js'
import { createKey } from '#client/config/contexts/new-key.js'
import { checkName, type StoredContext } from '#client/config/contexts/store.js'
import { askSignIn, exchangeToken } from '#client/config/contexts/token-exchange.js'
import { parseHost } from '#client/host.js'
import type { IssuerSpecJson } from '#model/access/issuer-json.js'
import { keyBinding, parseSwarmAddress, type SwarmAddress } from '#model/access/swarm-address.js'
import { verb } from '../../command.js'
import { escapeControls } from '../../terminal-text.js'
import { keyNameFlag, parseKeyName } from '../user/flags.js'
import { storeOf } from './stored.js'

const sha256 = (data: string | Buffer): string => createHash('sha256').update(data).digest('hex')

export const login = verb({
  name: 'login',
  summary: 'Sign in through your browser, and keep the key in a context',
  details:
    'An admin gets ADDRESS from "skep issuer address". Leave it out to sign in again when the key has expired. Without a browser on this machine, open the printed address on another, and paste the address at which the browser ends.',
  usage: 'CONTEXT [ADDRESS]',
  minArgs: 1,
  maxArgs: 2,
  flags: { issuer: flag.string('Issuer to sign in at, if the swarm has several'), 'key-name': keyNameFlag },
  async run({ context, args: [name = '', given], flags }) {
    const store = storeOf(context)
    checkName(name)
    const before = store.has(name) ? store.get(name) : undefined
    // It may have the only copy of its key.
    if (before && !before.issuer)
      throw invalid(
        `context "${name}" already exists, and signing in would overwrite its settings and any key: choose another name`,
      )
    const swarm = given === undefined ? addressOf(name, before) : parseSwarmAddress(given, 'this')
    const [host] = context.globals.host
    if (host && parseHost(host, true).kind === 'tcp') swarm.managers = managersOf({ host })
    const keyName = parseKeyName(flags['key-name'])
    store.checkWritable()
    const key = await createKey(swarm, 'the address', context.clock)
    const issuer = chooseIssuer((await askSignIn(key)) as IssuerSpecJson[], flags.issuer, before?.issuer)
    // It is loaded on demand, so that other commands start sooner.
    const { signInWithBrowser } = await import('./browser-sign-in.js')
    const tokens = await signInWithBrowser(context, issuer, sha256(keyBinding(swarm.caDigest, key.publicKeyPem)))
    const { User, Certificate } = await exchangeToken(key, { ...tokens, KeyName: keyName }, context.clock)
    const { managers, ...tls } = key.withCertificate(Certificate)
    const description = `user ${User}`
    const endpoint = { host: `tcp://${managers[0]}`, managers, tls: store.keepTls(name, tls) }
    store.save({ name, description, issuer: issuer.Name, ...endpoint })
    context.stdout.write(`${name}\n`)
    const advice = before ? '' : ` To work with this swarm, run "skep context use ${name}".`
    context.stderr.write(`Signed in as ${escapeControls(description)}.${advice}\n`)
  },
})

function addressOf(name: string, stored: StoredContext | undefined): SwarmAddress {
  const ca = stored && readTls(stored).ca
  if (!stored || !ca)
    throw notFound(`context "${name}" does not exist: add the address that "skep issuer address" prints`)
  return { caDigest: sha256(new X509Certificate(ca).raw), managers: managersOf(stored) }
}

function chooseIssuer(issuers: readonly IssuerSpecJson[], wanted?: string, last?: string): IssuerSpecJson {
  const [first, second] = issuers
  if (!first)
    throw notFound(
      'this swarm has no issuer for people: ask an admin for an invitation, or to run "skep issuer add --client-id"',
    )
  const named = issuers.find(({ Name }) => Name === (wanted ?? last))
  if (named) return named
  if (wanted === undefined && !second) return first
  throw invalid(`choose with --issuer among ${issuers.map(({ Name }) => Name).join(', ')}`)
}
