import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost, Outcome } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { clientId, OidcIssuer } from '../../support/api/oidc-issuer.js'
import { launchBrowser } from '../../support/dashboard/dashboard.js'
import { eventually, stretchByLoad } from '../../support/eventually.js'
import { labApiPort, openApiPort } from '../../support/hosts/lab-users.js'
import { followAdvice } from '../../support/advice.js'

describe('signing in with OpenID Connect', function () {
  this.bail(true)
  this.timeout(300_000)
  let lab: Lab
  let leader: LabHost
  let issuer: OidcIssuer
  let address: string
  /** The command line as one file, without its cache or any package. */
  let program: string
  /** All requests go to the manager that does not lead. */
  let follower: string

  const admin = (line: string): Promise<string> => leader.skep(...line.split(' '))
  const run = (line: string, env: NodeJS.ProcessEnv = {}): Promise<Outcome> =>
    lab.outside.run(process.execPath, [program, ...line.split(' ')], { env })
  const runOk = (line: string, env: NodeJS.ProcessEnv = {}): Promise<string> =>
    lab.outside.runOk(process.execPath, [program, ...line.split(' ')], { env })

  /** Runs a command that opens the browser, where the person 1001 signs in. */
  async function signIn(words: string[]): Promise<Outcome> {
    const args = [program, '-H', follower, ...words]
    const login = lab.outside.spawn(process.execPath, args)
    const ended = once(login, 'close')
    let printed = ''
    login.stderr?.on('data', (chunk) => (printed += String(chunk)))
    const url = await eventually(
      'the address is printed',
      () => /^(https:\S+)\n/m.exec(printed)?.[1] ?? assert.fail(printed),
    )
    const browser = await launchBrowser(lab.outside)
    try {
      const page = await browser.newPage({ ignoreHTTPSErrors: true })
      page.setDefaultTimeout(stretchByLoad(60_000))
      await page.goto(url)
      await page.locator('[name=login]').fill('1001')
      await page.locator('[name=password]').fill('any')
      await page.getByRole('button', { name: 'Sign-in' }).click()
      await page.getByRole('button', { name: 'Continue' }).click()
      await page.getByText('You can close this page').waitFor()
    } finally {
      await browser.close()
    }
    await ended
    return { code: login.exitCode, signal: null, stdout: '', stderr: printed }
  }

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 2 })
    leader = lab.host(1)
    follower = `tcp://${lab.host(2).ipv4}:${labApiPort}`
    program = join(lab.outside.folder, 'skep.cjs')
    copyFileSync(join(programsFolder, 'skep'), program)
    issuer = await OidcIssuer.start(lab.outside)
    const ca = join(lab.folder, 'issuer.pem')
    writeFileSync(ca, issuer.caPem)
    await openApiPort(leader)
    const add = `issuer add corp ${issuer.url} --ca-cert ${ca} --client-id ${clientId} --scope email --scope groups`
    await lab.host(2).skep(...add.split(' '))
    address = await admin('issuer address')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 10)
  })
  after(async () => {
    issuer?.[Symbol.dispose]()
    await lab?.close()
  })

  it('gives a person the role of her group through the browser, until the rule is removed', async () => {
    const rule = await admin('issuer allow corp --claim groups=shop --role deployer --stack shop')
    issuer.people.set('1001', { email: 'ada@example.com', email_verified: true, groups: ['staff', 'shop'] })
    const first = await signIn(['context', 'login', 'prod', address, '--key-name', 'laptop'])
    assert.equal(first.code, 0, first.stderr)
    assert.match(await runOk('-c prod whoami'), /^User: +ada@example.com\nRole: +deployer\nStacks: +shop\n/)
    assert.equal(await admin('user keys ada@example.com --format {{.Name}}'), 'laptop')
    assert.equal(await admin('audit --user ada@example.com --format {{.Action}}/{{.Subject}}'), 'user sign-in/1001')

    await admin(`issuer revoke corp ${rule}`)
    const { stderr: refusal } = await run('-c prod whoami')
    assert.match(refusal, /does not know your key/)
    assert.equal(await admin('user ls -q'), '')

    const next = await admin('issuer allow corp --claim groups=staff --role viewer')
    await followAdvice(signIn, refusal, 'user-sessions.ts: context login', { fill: { CONTEXT: 'prod' } })
    assert.match(await runOk('-c prod whoami'), /^User: +ada@example.com\nRole: +viewer\n/)
    await admin(`issuer revoke corp ${next}`)
  })

  it('lets a job run several commands with one token, refuses it elsewhere, and audits the job', async () => {
    await admin('user create ci --role deployer --stack shop')
    await admin('issuer allow corp --claim project_id=20 --claim ref=main --user ci')
    const claims = { sub: 'project_path:acme/shop', project_id: '20', project_path: 'acme/shop', ref: 'main' }
    const token = await issuer.sign({ ...claims, sha: 'c0ffee', pipeline_id: '574', aud: address })
    const job = { SKEP_SWARM: address, SKEP_ID_TOKEN: token, SKEP_HOST: follower }
    await runOk('network create -d overlay --label com.docker.stack.namespace=shop shop_net', job)
    assert.match(await runOk('context export default --key', job), /^SKEPKEY-/)
    const again = await run('whoami', { ...job, SKEP_CONFIG: join(lab.outside.folder, 'another-machine') })
    assert.match(again.stderr, /this token was already used/)

    const format = '{{.User}} {{.Action}} {{.Result}}: {{.Issuer}} {{.Subject}} {{.Repository}} {{.Commit}} {{.Run}}'
    assert.deepEqual(
      (await leader.skep('audit', '--format', format)).split('\n').filter((line) => line.endsWith(' 574')),
      ['ci user sign-in ok', 'ci network create ok', 'unknown user sign-in refused'].map(
        (start) => `${start}: corp ${claims.sub} acme/shop c0ffee 574`,
      ),
    )
    const table = await admin('audit')
    assert.match(table, /issuer allow .* --claim project_id=20 --claim ref=main --user ci/)
    assert.match(table, /shop_net .* repository=acme\/shop commit=c0ffee run=574/)
    const written = [table, again.stderr, ...lab.hosts.map(({ logPath }) => readFileSync(logPath, 'utf8'))]
    for (const part of token.split('.').slice(1)) assert.ok(!written.join().includes(part))
  })

  it('keeps invitations as a way in, and reports a key in use before it expires', async () => {
    await admin('issuer rm corp')
    await runOk(`-H ${follower} context join spare ${await admin('user invite ci --expires 2h --renewable')}`)
    assert.match(await runOk('-c spare user renew'), /^Key \w{12} expires at /)
    await eventually('the use is stored', async () =>
      /^2\S+Z$/m.test(await admin('user keys ci --format {{.LastUsed}}')),
    )
    assert.match((await leader.trySkep('doctor')).stdout, /of user ci is in use/)
  })
})
