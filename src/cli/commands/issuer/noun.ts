import { conflict, notFound } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { joinWords } from '#base/words.js'
import type { IssuerJson, RuleJson } from '#model/access/issuer-json.js'
import { readTextFile } from '#sys/read-text.js'
import { noun, verb } from '../../command.js'
import { forEachArgument } from '../../each.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { naturalOrder } from '../../table.js'
import { parseRole, parseSeconds } from '../user/flags.js'
import { describeStacks } from '../user/whoami.js'

const add = verb({
  name: 'add',
  summary: 'Trust an OpenID Connect issuer',
  details:
    'URL is the claim "iss" of its tokens, such as https://token.actions.githubusercontent.com or https://gitlab.com. Its tokens give nothing until "skep issuer allow" adds a rule.\n\nFor people, register a public client there: one without a secret, with PKCE and the redirect URI http://127.0.0.1/callback. If the issuer wants a port in that URI, give it with --redirect-port.\n\nAt Google (https://accounts.google.com), create a client of the type "Desktop app", and give its secret with --public-secret. Google has no groups, so write rules for "email", or for your domain in "hd".',
  usage: 'NAME URL',
  minArgs: 2,
  flags: {
    'ca-cert': flag.string("Trust only this CA for the issuer's HTTPS certificate", { valueName: 'file' }),
    'client-id': flag.string('Let people sign in through their browser, with this client'),
    'public-secret': flag.string(
      'File with the secret of a public client. Anybody who reaches the API port can read it',
      { valueName: 'file' },
    ),
    'redirect-port': flag.int('Port of the redirect URI (default any)'),
    scope: flag.list('Scope to ask for besides "openid", such as "groups" (default "profile" and "email")'),
  },
  async run({ context, args: [name = '', url = ''], flags }) {
    await context.api.issuers.add({
      Name: name,
      URL: url,
      Scopes: flags.scope,
      ...(flags['client-id'] && { ClientID: flags['client-id'] }),
      ...(flags['public-secret'] && { PublicSecret: readTextFile(flags['public-secret']).trim() }),
      ...(flags['redirect-port'] && { RedirectPort: flags['redirect-port'] }),
      ...(flags['ca-cert'] && { CACert: readTextFile(flags['ca-cert']) }),
    })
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
    'A token must have all claims with exactly these values. A list, such as "groups", must contain the value, and "email" counts only if it is verified. One claim must be yours alone, such as repository_id (GitHub), project_id (GitLab), groups, email or sub.\n\nIf several rules match, the --user rule with the most claims wins. Without one, a person gets the highest --role, with the stacks of all rules for that role.\n\nAnybody can start some GitHub events, such as pull_request_target, workflow_run and issue_comment. They match only a rule that has their event_name and workflow_ref. A GitLab job for a merge request between two projects matches no rule.',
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
  flags: { format: flag.string(listFormatHelp), quiet: flag.bool('Only display names', { short: 'q' }) },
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
  flags: { format: flag.string(listFormatHelp), quiet: flag.bool('Only display IDs', { short: 'q' }) },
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
  summary: 'Remove rules, with the keys and users that they gave',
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
])
