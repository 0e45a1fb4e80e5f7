import { flagHelp } from '#base/flag-help.js'
import { globalFlags } from '#client/config/contexts/endpoint.js'
import { commandList, type Noun, type Verb } from './command.js'

/** A group of commands in the list of all. */
export interface Section {
  title: string
  commands: readonly (Verb | Noun)[]
}

/** The ordinary way, by task, in the order in which people need it. It has at most 20 commands. */
const ordinaryCommands: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'Deploy an application': {
    deploy: 'Deploy the Compose project in this directory',
    status: 'Show whether the sites answer, what runs, and copies of the data',
    logs: 'Print what a stack, service or container has logged',
    stack: 'Roll back or remove a stack, or deploy it on each push',
    service: 'Scale or restart a service, or run a command in it',
  },
  'Keep data and secrets': {
    backup: 'Back up everything, and restore a stack or a file',
    volume: 'Move volumes, and list their copies',
    secret: 'Store passwords and keys',
    http: 'List domains and their certificates',
  },
  'Find problems': {
    doctor: 'Find problems and how to fix them',
    dashboard: 'Open the dashboard in a browser',
    alert: 'Be told of problems by mail, chat or webhook',
  },
  'Set up hosts and people': {
    swarm: 'Create, recover and configure the swarm',
    node: 'Add, drain and upgrade hosts',
    context: 'Choose the swarm that commands go to',
    user: 'Give people and CI jobs access',
    login: 'Log in to a registry',
  },
  'Come from Docker': {
    migrate: 'Move Compose projects and stacks, with their data',
    compose: 'Run a Compose project on one host',
    run: 'Run a single container',
  },
}

const head = 'Usage:  skep [OPTIONS] COMMAND\n\nYour Compose file, on one host or many\n\n'
const foot = "Run 'skep COMMAND --help' to see how a command is used.\n"

/** The page of `skep --help`. */
export function shortHelp(): string {
  const lists = Object.entries(ordinaryCommands).map(([title, commands]) => {
    const rows = Object.entries(commands).map(([name, summary]) => `  ${name.padEnd(11)}${summary}\n`)
    return `${title}:\n${rows.join('')}\n`
  })
  return `${head}${lists.join('')}Run 'skep help --all' for all commands, with Docker's, and the global options.\n${foot}`
}

/** The page of `skep help --all`. */
export function fullHelp(sections: readonly Section[]): string {
  const width = Math.max(...sections.flatMap(({ commands }) => commands.map(({ name }) => name.length)))
  const lists = sections.map(
    ({ title, commands }) => `${title}:\n${commandList(commands, width, title === 'Common Commands')}\n`,
  )
  return `${head}${lists.join('')}Global Options:\n${flagHelp(globalFlags)}\n${foot}`
}
