import { conflict, invalid, notFound } from '#base/errors.js'
import { flag, type FlagValues } from '#base/flags.js'
import { joinWords } from '#base/words.js'
import { describeStrayCharacters, parseClaim } from '#model/access/claims.js'
import type { IssuerChangeJson, IssuerJson, RuleJson } from '#model/access/issuer-json.js'
import { readTextFile } from '#sys/read-text.js'
import { noun, verb } from '../../command.js'
import type { Context } from '../../context.js'
import { forEachArgument } from '../../each.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { naturalOrder } from '../../table.js'
import { escapeControls } from '../../terminal-text.js'
import { parseRole, parseSeconds } from '../user/flags.js'
import { describeStacks } from '../user/whoami.js'

const settingFlags = {
  'ca-cert': flag.string("Trust only this CA for the issuer's HTTPS certificate", { valueName: 'file' }),
  'client-id': flag.string('Let people sign in through their browser, with this client'),
  'public-secret': flag.string(
    'File with the secret of a public client. Anybody who reaches the API port can read it',
    { valueName: 'file' },
  ),
  'redirect-port': flag.int('Port of the redirect URI (default any)'),
  scope: flag.list('Scope to ask for besides "openid", in place of the default "profile" and "email"'),
}

/** Has only the settings whose flags were given. */
function readSettings(flags: FlagValues<typeof settingFlags>): IssuerChangeJson {
  const { 'ca-cert': caFile, 'client-id': clientId, 'public-secret': secretFile, 'redirect-port': port } = flags
  return {
    ...(flags.scope.length > 0 && { Scopes: flags.scope.filter((scope) => scope !== '') }),
    ...(clientId !== undefined && { ClientID: clientId }),
    ...(secretFile !== undefined && { PublicSecret: secretFile && readSecret(secretFile) }),
    ...(port !== undefined && { RedirectPort: port }),
    ...(caFile !== undefined && { CACert: caFile && readTextFile(caFile) }),
  }
}

function readSecret(path: string): string {
  const secret = readTextFile(path).trim()
  if (secret === '') throw invalid(`${path} is empty: it must have the client's secret`)
  return secret
}

function printWarnings({ stderr }: Context, warnings: readonly string[]): void {
  for (const warning of warnings) stderr.write(`WARNING: ${escapeControls(warning)}\n`)
}

const add = verb({
  name: 'add',
  summary: 'Trust an OpenID Connect issuer',
  details:
    'URL is the claim "iss" of its tokens, such as https://token.actions.githubusercontent.com or https://gitlab.com. Its tokens give nothing until "skep issuer allow" adds a rule.\n\nFor people, register a public client there: one without a secret, with PKCE and the redirect URI http://127.0.0.1/callback. If the issuer wants a port in that URI, give it with --redirect-port.\n\nThere are examples for Keycloak, Authentik, Google and Entra in docs/operate/users.md.',
  usage: 'NAME URL',
  minArgs: 2,
  flags: settingFlags,
  async run({ context, args: [name = '', url = ''], flags }) {
    const { PublicSecret, ...settings } = readSettings(flags)
    const spec = { Name: name, URL: url, ...settings, ...(PublicSecret && { PublicSecret }) }
    printWarnings(context, (await context.api.issuers.add(spec)).Warnings)
    context.stdout.write(`${name}\n`)
  },
})

const update = verb({
  name: 'update',
  summary: 'Change an issuer, and keep its rules and users',
  details:
    'A setting without a flag keeps its value. An empty value, or the port 0, restores the default.\n\nAnother --url ends all keys from this issuer. Use it only for a provider that has moved, because the rules apply to whatever the new URL vouches for. Another --client-id ends the keys of people, and drops the secret.',
  usage: 'ISSUER',
  minArgs: 1,
  flags: { ...settingFlags, url: flag.string('New URL of the issuer, as in the claim "iss"') },
  async run({ context, args: [name = ''], flags, given }) {
    if (given.size === 0) throw invalid('you must provide one or more flags when using this command')
    const change = { ...readSettings(flags), ...(flags.url !== undefined && { URL: flags.url }) }
    printWarnings(context, (await context.api.issuers.update(name, change)).Warnings)
    context.stdout.write(`${name}\n`)
  },
})

const address = verb({
  name: 'address',
  summary: 'Print the address with which jobs and people sign in',
  details:
    'It is no secret. People give it to "skep context login". A CI job gets it as the variable SKEP_SWARM, and then signs in with its ID token: that of GitHub Actions, or the one in SKEP_ID_TOKEN. The address must be the audience of that token.',
  flags: {},
  async run({ context }) {
    const { Address } = await context.api.issuers.list()
    if (Address === '') throw conflict('the API port is closed: open it with "skep swarm update --api-port PORT"')
    context.stdout.write(`${Address}\n`)
  },
})

const allow = verb({
  name: 'allow',
  summary: 'Add a rule that gives a key for tokens with certain claims',
  details:
    'A token must have all claims with exactly these values. A list, such as "groups", must contain the value, and "email" counts only if it is verified. Case matters, except in "email" and "hd". A nested claim is named by its path, such as realm_access.roles. One claim must be yours alone, such as repository_id (GitHub), project_id (GitLab), groups, roles, email or sub.\n\nIf several rules match, the --user rule with the most claims wins. Without one, a person gets the highest --role, with the stacks of all rules for that role.\n\nAnybody can start some GitHub events, such as pull_request_target, workflow_run and issue_comment. They match only a rule that has their event_name and workflow_ref. A GitLab job for a merge request between two projects matches no rule.',
  usage: 'ISSUER',
  minArgs: 1,
  flags: {
    claim: flag.list('Claim that the token must have (NAME=VALUE)'),
    expires: flag.string('Time until a key expires, up to 7d (default 1h with --user, 24h with --role)', {
      valueName: 'duration',
    }),
    role: flag.string('Give each person a user of their own with this role ("viewer", "deployer", "admin")'),
    stack: flag.list('Stack for --role, or a pattern such as "pr-*"'),
    user: flag.string('Give a key of this existing user'),
  },
  async run({ context, args: [name = ''], flags }) {
    const { ID } = await context.api.issuers.addRule(name, {
      Claims: flags.claim,
      Stacks: flags.stack,
      ...(flags.user !== undefined && { User: flags.user }),
      ...(flags.role !== undefined && { Role: parseRole(flags.role) }),
      ...(flags.expires !== undefined && { KeySeconds: parseSeconds('expires', flags.expires) }),
    })
    const strays = flags.claim.flatMap((text) => describeStrayCharacters(parseClaim(text)) ?? [])
    printWarnings(
      context,
      strays.map((stray) => `${stray}. Remove it with "skep issuer revoke ${name} ${ID}"`),
    )
    context.stdout.write(`${ID}\n`)
  },
})

const issuerListing: Listing<IssuerJson> = {
  columns: {
    Name: { header: 'NAME', value: ({ Name }) => Name },
    URL: { header: 'URL', value: ({ URL }) => URL },
    ClientID: { header: 'CLIENT ID', value: ({ ClientID = '' }) => ClientID },
    Rules: { header: 'RULES', value: ({ Rules }) => String(Rules.length) },
  },
  table: ['Name', 'URL', 'ClientID', 'Rules'],
  quiet: 'Name',
}

const ls = verb({
  name: 'ls',
  aliases: ['list'],
  summary: 'List issuers',
  flags: { format: flag.string(listFormatHelp), quiet: flag.bool('Print names and nothing else', { short: 'q' }) },
  async run({ context, flags }) {
    const { Issuers } = await context.api.issuers.list()
    printListing(
      context,
      Issuers.sort((a, b) => naturalOrder(a.Name, b.Name)),
      issuerListing,
      flags,
    )
  },
})

const ruleListing: Listing<RuleJson & { Issuer: string }> = {
  columns: {
    Issuer: { header: 'ISSUER', value: ({ Issuer }) => Issuer },
    ID: { header: 'ID', value: ({ ID }) => ID },
    User: { header: 'USER', value: ({ User = '' }) => User },
    Role: { header: 'ROLE', value: ({ Role = '' }) => Role },
    Stacks: { header: 'STACKS', value: ({ Stacks }) => (Stacks ? describeStacks(Stacks) : '') },
    Expires: {
      header: 'KEYS LAST',
      value: ({ KeySeconds }) => (KeySeconds % 3600 === 0 ? `${KeySeconds / 3600}h` : `${KeySeconds}s`),
    },
    Claims: { header: 'CLAIMS', value: ({ Claims }) => joinWords(Claims) },
  },
  table: ['Issuer', 'ID', 'User', 'Role', 'Stacks', 'Expires', 'Claims'],
  quiet: 'ID',
}

const rules = verb({
  name: 'rules',
  summary: 'List the rules of one issuer or of all',
  usage: '[ISSUER]',
  maxArgs: 1,
  flags: { format: flag.string(listFormatHelp), quiet: flag.bool('Print IDs and nothing else', { short: 'q' }) },
  async run({ context, args: [name], flags }) {
    const found = (await context.api.issuers.list()).Issuers.filter(({ Name }) => Name === (name ?? Name))
    if (name !== undefined && found.length === 0)
      throw notFound(`issuer ${name} not found: "skep issuer ls" shows the issuers`)
    const rows = found.flatMap(({ Name, Rules }) => Rules.map((rule) => ({ ...rule, Issuer: Name })))
    printListing(context, rows, ruleListing, flags)
  },
})

const revoke = verb({
  name: 'revoke',
  summary: 'Remove sign-in rules, and the keys and users that were created through them',
  usage: 'ISSUER RULE [RULE...]',
  minArgs: 2,
  maxArgs: Infinity,
  flags: {},
  run: ({ context, args: [name = '', ...ids] }) =>
    forEachArgument(context, ids, async (id) => {
      await context.api.issuers.removeRule(name, id)
      return id
    }),
})

const rm = verb({
  name: 'rm',
  aliases: ['remove'],
  summary: 'Remove issuers, with the keys and users that they gave',
  usage: 'ISSUER [ISSUER...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {},
  run: ({ context, args }) =>
    forEachArgument(context, args, async (name) => {
      await context.api.issuers.remove(name)
      return name
    }),
})

export const issuer = noun('issuer', 'Manage sign-in with OpenID Connect (OIDC)', [
  add,
  address,
  allow,
  ls,
  revoke,
  rm,
  rules,
  update,
])
