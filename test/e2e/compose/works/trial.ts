import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { StatusReport } from '#model/monitoring/status-report.js'
import type { RevisionJson, StackJson } from '#model/stacks/stack-history.js'
import type { Lab } from '../../../lab/lab.js'
import type { LabHost, Outcome } from '../../../lab/lab-host.js'
import { eventually, stretchByLoad } from '../../../support/eventually.js'
import { askProxy } from '../../../support/http/http-lab.js'
import { composeFileOf, type Fault, type Version } from './application.js'

/** What each party says about a stack at one moment. */
export interface Views {
  /** Such as `200 version 2`, or `nothing`. */
  visitor: string
  status: { code: number | null; report: StatusReport }
  history: RevisionJson[]
}

/** One stack of the application, as its owner and its visitors meet it. */
export class Trial {
  constructor(
    private readonly lab: Lab,
    readonly stack: string,
    readonly manager: LabHost = lab.host(1),
  ) {}

  /** Tests of backups wait for each other. */
  run(...args: string[]): Promise<Outcome> {
    const options = { timeoutMs: stretchByLoad(600_000) }
    return this.manager.runSkep(['-H', `unix://${this.manager.socketPath}`, ...args], options)
  }

  /** For a step that only sets the scene. */
  async prepare(step: Promise<Outcome>): Promise<void> {
    const { code, stdout, stderr } = await step
    assert.equal(code, 0, `the preparation of ${this.stack} has failed:\n${stdout}${stderr}`)
  }

  deploy(version: Version, ...flags: string[]): Promise<Outcome> {
    return this.run('deploy', '--yes', '-f', this.writeFile(version), ...flags)
  }

  deployAsStack(version: Version): Promise<Outcome> {
    const flags = ['--detach=false', '--resolve-image=never', '-c', this.writeFile(version)]
    return this.run('stack', 'deploy', ...flags, this.stack)
  }

  /** Deploys version 1, and gives it data with which it runs on, but meets the fault at its next start. */
  async plant(fault: Fault, volume: object = {}): Promise<void> {
    await this.prepare(this.deploy({ number: 1, volume }))
    await this.writeFault(fault)
  }

  writeFault(fault: Fault): Promise<void> {
    return this.prepare(this.run('service', 'exec', `${this.stack}_web`, 'sh', '-c', `echo ${fault} >/data/fault`))
  }

  async look(visit = (): Promise<string> => this.visit()): Promise<Views> {
    const [visitor, { code, stdout, stderr }, history] = await Promise.all([
      visit(),
      this.run('status', '--format=json', this.stack),
      this.listRevisions(),
    ])
    return { visitor, status: { code, report: JSON.parse(stdout || assert.fail(stderr)) as StatusReport }, history }
  }

  async listRevisions(): Promise<RevisionJson[]> {
    return (await this.manager.getJson<StackJson>(`/skep/v1/stacks/${this.stack}`)).Revisions
  }

  /** The leader may go on after the command, as with the rollback of a failed deployment. */
  async waitForVerdicts(): Promise<void> {
    const areGiven = async (): Promise<boolean> =>
      (await this.listRevisions()).every(({ Outcome }) => Outcome !== 'running')
    await eventually(`${this.stack} has its verdicts`, areGiven, { timeoutMs: 180_000, everyMs: 1_000 })
  }

  /** From another machine, through the proxy. */
  visit(): Promise<string> {
    const curlArgs = ['--max-time', String(stretchByLoad(5_000) / 1000)]
    return askProxy(this.lab, this.manager, `https://${this.stack}.internal/`, { curlArgs }).then(
      ({ status, body }) => `${status} ${/^version \d/.exec(body)?.[0] ?? 'from the proxy'}`,
      () => 'nothing',
    )
  }

  /** Nobody outside reaches a sealed copy, so its other service asks. */
  async visitInside(): Promise<string> {
    const request = ['timeout', String(Math.ceil(stretchByLoad(5_000) / 1000)), 'wget', '-qO-', 'http://web/']
    const { code, stdout } = await this.run('service', 'exec', `${this.stack}_db`, ...request)
    return code === 0 ? `200 ${stdout}` : 'nothing'
  }

  private writeFile(version: Version): string {
    const folder = join(this.lab.folder, 'projects', this.stack)
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, 'compose.yaml'), JSON.stringify(composeFileOf(this.stack, version)))
    return join(folder, 'compose.yaml')
  }
}
