import { flag } from '#base/flags.js'
import { shortKeyId, type KeyJson, type WhoamiJson } from '#model/access/user-json.js'
import { verb } from '../../command.js'
import { inspectFormatHelp, printOne } from '../../formatter.js'

export const describeStacks = (stacks: readonly string[]): string => stacks.join(', ') || '(all)'
export const describeExpiry = ({ ExpiresAt }: KeyJson): string => ExpiresAt?.replace(/\.\d+/, '') ?? 'never'

export const whoami = verb({
  name: 'whoami',
  summary: 'Show your user, role and stacks',
  flags: { format: flag.string(inspectFormatHelp, { short: 'f' }) },
  async run({ context, flags }) {
    const answer = await context.api.direct().users.whoami()
    printOne(context, answer, flags.format, () => describeCaller(answer))
  },
})

function describeCaller({ Name, Role, Stacks, Key }: WhoamiJson): string {
  const lines = [
    `User:    ${Name || '(none: direct access to the daemon)'}`,
    `Role:    ${Role}`,
    `Stacks:  ${describeStacks(Stacks)}`,
    ...(Key ? [`Key:     ${shortKeyId(Key)}`, `Expires: ${describeExpiry(Key)}`] : []),
  ]
  return `${lines.join('\n')}\n`
}
