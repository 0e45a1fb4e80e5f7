/**
 * Plays seeded projects with docker compose, and compares `skep compose` or `skep deploy` with it. See
 * `docs/internals/testing.md`.
 *     npm run compose-check -- [compose | deploy] [--first 1] [--seeds 200] [--seed N]... [--jobs 2] [--skep PROGRAM]
 */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { dockerCompose } from './check.js'
import { runComposeSeeds } from './run-compose.js'
import { runDeploySeeds } from './run-deploy.js'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    first: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '200' },
    seed: { type: 'string', multiple: true },
    jobs: { type: 'string', default: '2' },
    skep: { type: 'string' },
  },
})
const command = positionals.join(' ') || 'compose'
if (command !== 'compose' && command !== 'deploy')
  throw new Error(`cannot compare "${command}": name compose or deploy`)
if (command === 'deploy' && values.skep !== undefined)
  throw new Error('--skep is only for compose: set SKEP_DIST to the directory of another build')
if (!existsSync(dockerCompose)) throw new Error(`${dockerCompose} is missing: run npm run setup -- --long`)
const queue =
  values.seed?.map(Number) ?? Array.from({ length: Number(values.seeds) }, (_, index) => Number(values.first) + index)
// The seeds that are under way are finished, so that the lab is removed in order.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => queue.splice(0))

const options = { queue, jobs: Number(values.jobs), isReplay: values.seed !== undefined }
const program = values.skep === undefined ? undefined : resolve(values.skep)
process.exitCode = (await (command === 'deploy' ? runDeploySeeds(options) : runComposeSeeds(options, program))) ? 0 : 1
