import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { must } from '#base/assert.js'
import type { OciSpec } from '#engine/runtime/bundle/spec.js'
import { findProgram } from '#engine/runtime/programs.js'
import { environment, type LabHost } from '../lab/lab-host.js'
import { programsFolder } from '../lab/lab-paths.js'
import { busyboxRootfs } from '../support/images/busybox-image.js'
import { repetitions, type Bench } from './bench.js'
import type { Figure } from './report.js'
import { summarise } from './statistics.js'

const usualRuns = 30
/** The kernel makes a container wait longer if none was started just before, which is the usual case. */
const pauseMs = 30
const [skepPs, dockerPs] = ['the command line, ps', 'docker ps']
const [skepVersion, dockerVersion] = ['skep --version', 'docker --version']
/** Docker's command for each of skep's. */
const peerCommands = new Map([
  [skepPs, dockerPs],
  [skepVersion, dockerVersion],
])

/**
 * The time of programs alone: the command line, and what no engine can save of `docker run`, which is the client's own
 * start and the runtime's work. For `ps`, both clients ask an empty skepd.
 */
export const benchPrograms: Bench = async (context) => {
  const engine = must(context.engines[0], 'skep is measured')
  const { host } = engine
  const ps = ['-H', `unix://${host.socketPath}`, 'ps']
  const empty = join(host.folder, 'empty.cjs')
  writeFileSync(empty, '')
  const commands = new Map([
    [skepVersion, [join(programsFolder, 'skep'), '--version']],
    ['an empty program of Node.js', ['node', empty]],
    [dockerVersion, ['docker', '--version']],
    [skepPs, [join(programsFolder, 'skep'), ...ps]],
    [dockerPs, ['docker', ...ps]],
  ])
  const crun = await findProgram('crun', process.env)
  if (crun !== undefined) commands.set('crun run of busybox true', await bareContainer(host, crun))
  const runs = repetitions(context, usualRuns, 5)
  context.say(`programs: ${runs} runs of each`)
  const tookMs = new Map([...commands.keys()].map((subject): [string, number[]] => [subject, []]))
  await engine.start()
  for (let n = 0; n < runs; n++) {
    for (const [subject, [program = '', ...args]] of commands) {
      await sleep(pauseMs)
      const startMs = performance.now()
      execFileSync(program, args, { env: environment(host.folder), stdio: 'ignore' })
      tookMs.get(subject)?.push(performance.now() - startMs)
    }
  }
  await engine.stop()
  const medianOf = (subject: string): number => summarise(tookMs.get(subject) ?? []).median
  const ofDocker = new Set(peerCommands.values())
  return [...commands.keys()]
    .filter((subject) => !ofDocker.has(subject))
    .map((subject): Figure => {
      const peerCommand = peerCommands.get(subject)
      return {
        bench: 'programs',
        subject,
        figure: 'median',
        unit: 'ms',
        skep: medianOf(subject),
        ...(peerCommand !== undefined && { peer: medianOf(peerCommand), peerName: 'Docker' }),
      }
    })
}

/** The command for a container with crun's example settings: no overlay, network, filter of system calls or log. */
async function bareContainer(host: LabHost, crun: string): Promise<string[]> {
  const bundle = join(host.execRoot, 'bare')
  mkdirSync(join(bundle, 'rootfs'), { recursive: true })
  execFileSync('tar', ['-x', '-C', join(bundle, 'rootfs')], { input: await busyboxRootfs() })
  execFileSync(crun, ['spec'], { cwd: bundle })
  const path = join(bundle, 'config.json')
  const spec = JSON.parse(readFileSync(path, 'utf8')) as OciSpec
  Object.assign(spec.process, { terminal: false, args: ['true'] })
  spec.linux.cgroupsPath = `${host.cgroupParent}/bare`
  writeFileSync(path, JSON.stringify(spec))
  return [crun, '--root', join(bundle, 'state'), 'run', '--bundle', bundle, 'bare']
}
