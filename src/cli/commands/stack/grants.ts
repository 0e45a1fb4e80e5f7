import { invalid, notFound } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { joinWords } from '#base/words.js'
import {
  grantFlags,
  grantKinds,
  parseGrant,
  type GrantJson,
  type GrantKind,
  type StackGrantJson,
} from '#model/access/grant.js'
import { matchesStack } from '#model/access/user.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { checkRights } from '../../rights.js'
import { naturalOrder } from '../../table.js'
import { escapeControls } from '../../terminal-text.js'
import { stackNameOf } from '../../stack/own-stack/argument.js'

const kindFlags = {
  path: flag.list('Host path to bind-mount, not including paths below it (PATH[:ro])'),
  port: flag.list('Port to publish (80, 8000-8099, 53/udp), or "auto" for automatically assigned ports'),
  route: flag.list('Domain name for HTTP routes (NAME[/PATH])'),
  network: flag.list('Network from outside the stack'),
  alias: flag.list('Alias or hostname on a network outside the stack'),
  volume: flag.list('Volume from outside the stack'),
  secret: flag.list('Secret from outside the stack'),
  config: flag.list('Config from outside the stack'),
  image: flag.list('Image to use that is not in a registry, or is built by another stack'),
  build: flag.list('Image to build, which other stacks then cannot use'),
  allow: flag.list('Restricted field, such as CapabilityAdd=NET_ADMIN (FIELD[=VALUE])'),
  fork: flag.list('Stack to fork, with all its data and secrets'),
  lifetime: flag.list(
    'Remove each stack this long after its last deployment, also if an admin made that (7d, "7d,volumes" to delete its volumes too, or "none")',
  ),
  'max-stacks': flag.list('Number of stacks that may match the pattern'),
} satisfies Record<GrantKind, unknown>

function grantsIn(flags: Record<GrantKind, readonly string[]>): GrantJson[] {
  return grantKinds.flatMap((kind) => flags[kind].map((value) => ({ Kind: kind, Value: value })))
}

export const grant = verb({
  name: 'grant',
  summary: 'Allow a stack to use host paths, ports, routes or shared objects',
  details:
    'Grants apply to users with the role deployer, and to followed commits and images. In STACK and in names, * is a wildcard. The stack need not exist. Warns of a grant that can make a deployer root, or takes something from another stack.',
  usage: '[STACK]',
  maxArgs: 1,
  flags: kindFlags,
  async run({ context, args: [pattern], flags }) {
    const stack = pattern ?? (await stackNameOf(context, undefined))
    const added = grantsIn(flags)
    if (added.length === 0) throw invalid('name what to grant, as in --port 8080. "skep stack grants" lists the grants')
    await context.api.stacks.changeGrants({ Stack: stack, Add: added })
    context.stdout.write(`${stack}\n`)
    await warnOfRisks(context, stack, added)
  },
})

async function warnOfRisks({ api, stderr }: Context, stack: string, added: readonly GrantJson[]): Promise<void> {
  const flagOf = ({ Kind: kind, Value: value }: GrantJson): string => grantFlags([parseGrant({ kind, value })])
  const given = new Set(added.map(flagOf))
  const risky = (await api.stacks.listGrants()).filter(
    (row) => row.Stack === stack && row.Warning && given.has(flagOf(row)),
  )
  for (const row of risky) stderr.write(`WARNING: ${flagOf(row)} ${escapeControls(row.Warning ?? '')}.\n`)
  if (risky.length > 0)
    stderr.write(`To take that back, run: skep stack revoke ${joinWords([stack])} ${risky.map(flagOf).join(' ')}\n`)
}

export const revoke = verb({
  name: 'revoke',
  summary: 'Revoke grants from a stack',
  details: 'Running services are not changed. Deployers cannot update them until they remove what was revoked.',
  usage: '[STACK]',
  maxArgs: 1,
  flags: { ...kindFlags, all: flag.bool('Revoke all grants of exactly this name or pattern') },
  async run({ context, args: [pattern], flags }) {
    const stack = pattern ?? (await stackNameOf(context, undefined))
    const { stacks } = context.api
    // Users get only their own stacks' grants.
    if (flags.all) await checkRights(context, 'admin')
    const all = flags.all ? (await stacks.listGrants()).filter(({ Stack }) => Stack === stack) : []
    const removed = [...grantsIn(flags), ...all.map(({ Kind, Value }) => ({ Kind, Value }))]
    if (removed.length === 0)
      throw flags.all
        ? notFound(`${stack} has no grants of its own: see "skep stack grants"`)
        : invalid('name what to revoke, as in --port 8080, or use --all')
    await stacks.changeGrants({ Stack: stack, Remove: removed })
    context.stdout.write(`${stack}\n`)
  },
})

const listing: Listing<StackGrantJson> = {
  columns: {
    Stack: { header: 'STACK', value: ({ Stack }) => Stack },
    Kind: { header: 'KIND', value: ({ Kind }) => Kind },
    Value: { header: 'VALUE', value: ({ Value }) => Value },
    Warning: { header: 'WARNING', value: ({ Warning = '' }) => Warning },
  },
  table: ['Stack', 'Kind', 'Value', 'Warning'],
  quiet: 'Value',
}

export const grants = verb({
  name: 'grants',
  summary: 'List all grants, or those that apply to a stack',
  usage: '[STACK]',
  maxArgs: 1,
  flags: { format: flag.string(listFormatHelp) },
  async run({ context, args: [stack], flags }) {
    const rows = (await context.api.stacks.listGrants())
      .filter(({ Stack }) => stack === undefined || matchesStack(Stack, stack))
      .sort((a, b) => naturalOrder(a.Stack, b.Stack) || naturalOrder(a.Kind, b.Kind) || naturalOrder(a.Value, b.Value))
    if (rows.length === 0 && stack !== undefined) await checkRights(context, 'viewer', stack)
    printListing(context, rows, listing, { ...flags, quiet: false })
  },
})
