/** The commands of `npm run demo`, which start the demo's hosts, connect to them and remove them. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { messageOf } from '#base/errors.js'
import { endpointVariables } from '#client/config/contexts/endpoint.js'
import { Lab } from '#test/lab/lab.js'
import { repositoryRoot } from '#test/lab/lab-paths.js'
import { runTutorialSteps } from './story.js'

/** Where the name of the running demo is kept. */
const stateFile = join(repositoryRoot, '.cache/demo.json')

async function up(): Promise<void> {
  // First the remains of a demo that was killed half-way, then a demo that a restart of the machine ended.
  await Lab.sweep()
  const before = current()
  if (before !== undefined) {
    if (Lab.runs(before)) throw new Error(`the demo is up already (${before}); take it down with: npm run demo -- down`)
    await Lab.remove(before)
  }

  console.log('The demo follows docs/tutorial.md on this machine. It takes about two minutes.')
  const lab = await Lab.create({ hosts: 2 })
  const sockets = Object.fromEntries(lab.hosts.map((host) => [host.name, host.socketPath]))
  const interrupted = takeDownAtSignals(lab)
  try {
    mkdirSync(dirname(stateFile), { recursive: true })
    writeFileSync(stateFile, JSON.stringify({ lab: lab.name, sockets }))
    await runTutorialSteps(lab)
    console.log('\nTake it down with:  npm run demo -- down')
    lab.keep()
    // The daemons live on; this process has no more to do with them.
    process.exit(0)
  } catch (thrown) {
    // Requests fail when their host goes.
    if (interrupted()) return
    await Lab.remove(lab.name)
    rmSync(stateFile, { force: true })
    throw thrown
  }
}

/** Takes the lab down when a signal ends the demo half-way. Gives whether one did. */
function takeDownAtSignals(lab: Lab): () => boolean {
  let ended = false
  for (const [name, code] of [
    ['SIGINT', 130],
    ['SIGTERM', 143],
    ['SIGHUP', 129],
  ] as const) {
    process.on(name, () => {
      if (ended) return
      ended = true
      console.error(`\ndemo: ended by ${name}, taking it down`)
      void Lab.remove(lab.name).then(
        () => {
          rmSync(stateFile, { force: true })
          process.exit(code)
        },
        (thrown: unknown) => {
          console.error(`demo: ${String(thrown)}\nTry again with: npm run demo -- down`)
          process.exit(1)
        },
      )
    })
  }
  return () => ended
}

function state(): { lab: string; sockets: Record<string, string> } | undefined {
  try {
    return JSON.parse(readFileSync(stateFile, 'utf8')) as { lab: string; sockets: Record<string, string> }
  } catch {
    return undefined
  }
}

/** The name of the demo's lab when it is there. */
function current(): string | undefined {
  const known = state()
  return known && Lab.names().includes(known.lab) ? known.lab : undefined
}

async function down(): Promise<void> {
  const name = current()
  if (name === undefined) {
    console.log('the demo is not up')
    return
  }
  await Lab.remove(name)
  rmSync(stateFile, { force: true })
  console.log('the demo is taken down: hosts, containers and files are gone')
}

function env(host = 'h1'): void {
  if (current() === undefined) throw new Error('the demo is not up; start it with: npm run demo')
  const socket = state()?.sockets[host]
  if (socket === undefined) throw new Error(`no host ${host}: the hosts of the demo are h1 and h2`)
  // Some of them take precedence over DOCKER_HOST, and would send the commands for the demo to a real swarm.
  console.log(`unset ${endpointVariables.join(' ')} DOCKER_CONTEXT`)
  console.log(`export DOCKER_HOST=unix://${socket}`)
}

const commands: Record<string, (argument?: string) => Promise<void> | void> = { up, down, env }
try {
  await commands[process.argv[2] ?? 'up']?.(process.argv[3])
} catch (thrown) {
  console.error(`demo: ${messageOf(thrown)}`)
  process.exit(1)
}
