import { invalid } from '#base/errors.js'
import { managersOf } from '#client/config/contexts/endpoint.js'
import { redeemInvitation } from '#client/config/contexts/redeem.js'
import { checkName } from '#client/config/contexts/store.js'
import { parseHost } from '#client/host.js'
import { parseInvitation } from '#model/access/invitation.js'
import { readTextStream } from '#sys/read-text.js'
import { verb } from '../../command.js'
import { keyNameFlag, parseKeyName } from '../user/flags.js'
import { storeOf } from './stored.js'

export const join = verb({
  name: 'join',
  summary: 'Create a key and a context from an invitation',
  details:
    'An admin gets the invitation from "skep user create". With "-", it is read from standard input. To join through a tunnel or a forwarded port, put -H tcp://HOST:PORT before the command.',
  usage: 'CONTEXT INVITATION|-',
  minArgs: 2,
  flags: { 'key-name': keyNameFlag },
  async run({ context, args: [name = '', given = ''], flags }) {
    const store = storeOf(context)
    checkName(name)
    if (store.has(name)) throw invalid(`context "${name}" already exists: choose another name, or remove it first`)
    const invitation = parseInvitation(given === '-' ? await readTextStream(context.stdin, 'standard input') : given)
    const [host] = context.globals.host
    if (host && parseHost(host, true).kind === 'tcp') invitation.managers = managersOf({ host })
    // The invitation works only once, so a directory that cannot take the key has to fail first.
    store.checkWritable()
    const { managers, ...tls } = await redeemInvitation(invitation, context.clock, parseKeyName(flags['key-name']))
    const description = `user ${invitation.name}`
    store.save({ name, description, host: `tcp://${managers[0]}`, managers, tls: store.keepTls(name, tls) })
    context.stdout.write(`${name}\n`)
    context.stderr.write(`Joined as ${description}. To work with this swarm, run "skep context use ${name}".\n`)
  },
})
