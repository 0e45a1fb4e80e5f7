import { strict as assert } from 'node:assert'
import { parseFlags } from '#base/flags.js'
import { commandNamed } from '#cli/command.js'
import { swarmCommands, worksOnAnyManager } from '#cli/ssh-route.js'
import { sections } from '#cli/tree.js'
import { globalFlags } from '#client/config/contexts/endpoint.js'

describe('the commands that a context over ssh sends to any manager', () => {
  const isFree = (command: string, args: string[] = [], flags: string[] = []): boolean =>
    worksOnAnyManager({ command, args, globals: parseFlags(globalFlags, flags, false).values }, [...flags, ...args])

  it('exist', () => {
    const all = sections.flatMap(({ commands }) => commands)
    for (const name of swarmCommands) {
      const [first = '', second] = name.split(' ')
      const found = commandNamed(all, first)
      assert.ok(second === undefined ? found : found?.kind === 'noun' && commandNamed(found.commands, second), name)
    }
  })

  it('are those about the swarm, or about a named node', () => {
    for (const command of ['status', 'deploy', 'system doctor', 'stack rollback', 'volume promote'])
      assert.ok(isFree(command), command)
    assert.ok(isFree('node reboot', ['host2']))
    assert.ok(isFree('container ls', [], ['--node=host2']))
  })

  it('are none about the connected host', () => {
    const commands = 'container rm,compose up,volume rm,volume restore,system prune,swarm leave,swarm unlock,node ps'
    for (const command of commands.split(',')) assert.ok(!isFree(command), command)
    assert.ok(!isFree('node reboot', ['self']))
    assert.ok(!isFree('volume promote', ['--node=self', 'data']))
    assert.ok(!isFree('container ls', [], ['--node', 'self']))
  })
})
