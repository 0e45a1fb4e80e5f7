import { strict as assert } from 'node:assert'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { joinSwarm, printLogs } from '../../lab/swarm.js'
import type { Outcome } from '../../lab/lab-host.js'
import { programsFolder, repositoryRoot } from '../../lab/lab-paths.js'
import { eventually } from '../../support/eventually.js'
import { PageLab } from '../../support/manual/page-lab.js'
import { runInPageShell } from '../../support/manual/page-shell.js'
import { startWithPublicImages } from '../../support/images/public-images.js'

const guide = 'docs/guides/ci.md'

type Variables = Record<string, string>
type Occasion = 'production' | 'preview' | 'remove-preview'

interface Job {
  env: Variables
  commands: string[]
}

interface Workflow {
  env: Variables
  jobs: Record<string, { env: Variables; steps: { run?: string; if?: string }[] }>
}

type Pipeline = Record<Occasion, { variables: Variables; script: string[] }> & { default: { before_script: string[] } }

function expand(variables: Variables, reference: RegExp, values: Variables): Variables {
  const lookUp = (_: string, name: string): string => values[name] ?? assert.fail(`${name} has no value`)
  return Object.fromEntries(Object.entries(variables).map(([name, text]) => [name, text.replace(reference, lookUp)]))
}

function readGitHubJob(text: string, occasion: Occasion, stored: Variables): Job {
  const { env, jobs } = parse(text) as Workflow
  const job = jobs[occasion.replace('remove-', '')] ?? assert.fail(`no job for ${occasion}`)
  const holding = `github.event.action ${occasion === 'remove-preview' ? '==' : '!='} 'closed'`
  const values = { ...stored, 'github.event.number': '7' }
  return {
    env: expand({ ...env, ...job.env }, /\$\{\{ (?:secrets\.|vars\.)?(\S+) \}\}/g, values),
    commands: job.steps.filter((step) => (step.if ?? holding) === holding).flatMap(({ run }) => run ?? []),
  }
}

function readGitLabJob(text: string, occasion: Occasion, stored: Variables): Job {
  const pipeline = parse(text) as Pipeline
  const { variables, script } = pipeline[occasion]
  return {
    env: { ...stored, ...expand(variables, /\$(\w+)/g, { ...stored, CI_MERGE_REQUEST_IID: '8' }) },
    commands: [...pipeline.default.before_script, ...script],
  }
}

const systems = [
  { name: 'GitHub', file: '.github/workflows/deploy.yml', readJob: readGitHubJob, preview: 'pr-7' },
  { name: 'GitLab', file: '.gitlab-ci.yml', readJob: readGitLabJob, preview: 'pr-8' },
]

describe('the guide for CI, with its jobs on a machine without a daemon', function () {
  this.timeout(600_000)
  let pages: PageLab
  let checkout: string
  const read = (file: string): string => readFileSync(join(checkout, file), 'utf8')
  const skep = (...args: string[]): Promise<string> => pages.lab.host(1).skep(...args)

  const commit = (text: string, instruction = ''): void =>
    writeFileSync(
      join(checkout, 'Dockerfile'),
      `FROM nginx:alpine\nRUN echo '${text}' > /usr/share/nginx/html/index.html\n${instruction}`,
    )
  const waitForPage = (stack: string, text: string): Promise<unknown> =>
    eventually(`${stack} serves "${text}"`, async () =>
      (await pages.lab.host(1).runOk('curl', ['-sk', `https://${stack}.localhost`])).includes(text),
    )

  before('follows the page', async () => {
    pages = await PageLab.create()
    const { lab } = pages
    checkout = join(lab.folder, 'root/home')
    await startWithPublicImages(lab, readFileSync(join(repositoryRoot, guide), 'utf8'))
    await skep('swarm', 'init')
    await joinSwarm(lab.host(2), lab.host(1))
    await pages.follow(guide, checkout)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(pages.lab, 10)
  })
  after(() => pages?.lab.close())

  for (const { name, file, readJob, preview } of systems) {
    const runJob = async (occasion: Occasion, expectedCode: number, changed: Variables = {}): Promise<Outcome> => {
      const { env, commands } = readJob(read(file), occasion, {
        PRODUCTION_KEY: read('production.key').trim(),
        PREVIEW_KEY: read('preview.key').trim(),
        SKEP_URL: `file://${programsFolder}/skep`,
      })
      const script = ['set -e', 'unset SKEP_HOST DOCKER_HOST', ...commands].join('\n')
      const outcome = await runInPageShell(pages.lab.outside, checkout, script, { ...env, ...changed })
      assert.equal(outcome.code, expectedCode, outcome.stdout)
      return outcome
    }

    it(`deploys the main branch from ${name}, and fails the job on a rollback`, async () => {
      commit(`From ${name}`)
      await runJob('production', 0)
      await waitForPage('shop', `From ${name}`)
      commit('Broken', 'ENTRYPOINT ["sh", "-c", "echo cannot $0; exit 3", "start"]')
      const { stdout } = await runJob('production', 1)
      assert.match(stdout, /roll(ed )?back/)
      assert.match(stdout, /cannot start/)
      await waitForPage('shop', `From ${name}`)
    })

    it(`gives a pull request on ${name} its own stack, and no way to production`, async () => {
      commit('Proposed')
      await runJob('preview', 0)
      await waitForPage(preview, 'Proposed')
      await runJob('preview', 1, { STACK: 'shop' })
      assert.doesNotMatch(await skep('stack', 'history', '--format', '{{.By}}', 'shop'), /previews/)
      await runJob('remove-preview', 0)
      assert.equal((await skep('stack', 'ls', '--format', '{{.Name}}')).trim(), 'shop')
    })
  }
})
