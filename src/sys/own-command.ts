import { must } from '#base/assert.js'

/** The hidden commands of skepd, for processes that go on while no daemon runs. */
export const HiddenCommand = {
  answerProbes: 'answer-probes',
  holdSockets: 'hold-sockets',
  serveNames: 'serve-names',
} as const

/** The program and arguments that run a hidden command. After an upgrade, they run the new skepd. */
export function ownCommand(command: string): [string, ...string[]] {
  return [process.execPath, ...process.execArgv, '--', must(process.argv[1], 'a program runs'), command]
}
