import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { MomentListJson } from '#model/backups/stack-moment.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { askAs } from '../../support/api/user-requests.js'
import { addLabUser, type LabUser } from '../../support/hosts/lab-users.js'

const password = 'a-password-of-the-shop'

/** The tests share one stack. Each goes on where the one before has ended. */
describe('the rights to the moments of a stack', function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab
  /** A follower, so that the user's name has to reach the leader. */
  let host: LabHost
  let users: Record<'viewer' | 'deployer' | 'stranger', LabUser>
  let id: string

  const run = (user: LabUser, line: string): Promise<string> => host.runSkepOk(line.split(' '), { env: user.env(host) })
  const ask = (user: LabUser, line: string, body?: object) =>
    askAs(user, host, line.replace(' ', ' /skep/v1/stacks/'), { body: body && JSON.stringify(body) })
  const readRows = (stack = 'shop'): Promise<string> => host.skep('service', 'exec', `${stack}_db`, 'cat', '/data/rows')
  const writeRows = (rows: string): Promise<string> =>
    host.skep('service', 'exec', 'shop_db', 'sh', '-c', `echo ${rows} > /data/rows`)

  function deploy(user: LabUser): Promise<string> {
    const db = {
      image: 'busybox',
      command: 'sleep 1d',
      stop_signal: 'SIGKILL',
      environment: { PASSWORD: password },
      volumes: ['data:/data'],
      deploy: { update_config: { monitor: '1s' } },
    }
    const file = join(lab.folder, 'compose.yml')
    writeFileSync(file, JSON.stringify({ services: { db }, volumes: { data: {} } }))
    return run(user, `deploy --yes -f ${file} shop`)
  }

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 2 })
    host = lab.host(2)
    users = {
      viewer: await addLabUser(host, 'vera', 'viewer', ['shop']),
      deployer: await addLabUser(host, 'ci', 'deployer', ['shop', 'old']),
      stranger: await addLabUser(host, 'sam', 'deployer', ['blog']),
    }
    await host.skep('stack', 'grant', '*', '--image', 'busybox')
    await deploy(users.deployer)
    await writeRows('monday')
    id = /--at (\w+)/.exec(await run(users.deployer, 'stack snapshot shop'))?.[1] ?? assert.fail()
    await writeRows('tuesday')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('let a viewer read the list without any variable, and change nothing', async () => {
    assert.match(await run(users.viewer, 'restore shop'), new RegExp(`^${id} .* on request`, 'm'))
    for (const line of ['GET shop/moments', `GET shop/snapshots/${id}`]) {
      const { status, text } = await ask(users.viewer, line)
      assert.deepEqual([status, text.includes(id), text.includes(password)], [200, true, false], line)
    }
    for (const line of ['stack snapshot shop', `restore shop --at ${id} --yes`, `restore shop --at ${id} --as old`])
      await assert.rejects(run(users.viewer, line), /vera is a viewer/)
    const { status } = await ask(users.viewer, 'POST shop/restore', { Moment: id, PlanID: id })
    assert.deepEqual([status, await readRows()], [403, 'tuesday'])
  })

  it("give another stack's deployer the same refusal for a moment that exists, and for one that does not", async () => {
    const askAll = async (moment: string) => [
      await ask(users.stranger, 'GET shop/moments'),
      await ask(users.stranger, `GET shop/snapshots/${moment}`),
      await ask(users.stranger, 'POST shop/snapshots'),
      await ask(users.stranger, `GET shop/backup/archive?at=${moment}&service=db&path=/data`),
      ...(await Promise.all(
        ['shop/restore/plan', 'shop/restore', 'blog/restore/plan', 'blog/restore'].map((path) =>
          ask(users.stranger, `POST ${path}`, { From: 'shop', Moment: moment, PlanID: moment }),
        ),
      )),
    ]
    const answers = await askAll(id)
    for (const { status, text } of answers) assert.ok(status === 403 || status === 404, `${status} ${text}`)
    assert.deepEqual(await askAll('0123456789ab'), answers)
  })

  it('give single files to the deployer, and none to a viewer', async () => {
    assert.match(await run(users.deployer, `backup cp --at ${id} shop db:/data/rows -`), /monday/)
    assert.doesNotMatch(await run(users.viewer, `backup ls --at ${id} shop`), new RegExp(password))
    await assert.rejects(run(users.viewer, `backup ls --at ${id} shop db:/data`), /vera is a viewer/)
  })

  it('let a deployer open a copy, but only as one of its own stacks', async () => {
    await assert.rejects(run(users.deployer, `restore shop --at ${id} --as blog`), /blog/)
    await run(users.deployer, `restore shop --at ${id} --as old`)
    assert.deepEqual([await readRows('old'), await readRows()], ['monday', 'tuesday'])
    await run(users.deployer, 'stack rm --volumes old')
  })

  it("let a deployer restore and undo that, but not during an admin's hold", async () => {
    await host.skep('stack', 'hold', '--reason', 'audit', 'shop')
    await assert.rejects(run(users.deployer, `restore shop --at ${id} --yes`), /held|hold/)
    await host.skep('stack', 'resume', 'shop')
    await run(users.deployer, `restore shop --at ${id} --yes`)
    assert.equal(await readRows(), 'monday')
    await run(users.deployer, 'restore shop --at before-2 --yes')
    assert.equal(await readRows(), 'tuesday')
  })

  it('stay with the deployer of a removed stack, and do not pass to a later one of that name', async () => {
    await run(users.deployer, 'stack rm --volumes shop')
    assert.match(await run(users.deployer, 'restore shop'), new RegExp(`^removal [^]*^${id} `, 'm'))
    assert.match(await run(users.deployer, 'backup cp --at removal shop db:/data/rows -'), /tuesday/)
    const later = await addLabUser(host, 'lee', 'deployer', ['shop', 'old'])
    const checkHidden = async (): Promise<void> => {
      assert.equal((await ask(later, `GET shop/snapshots/${id}`)).status, 404)
      for (const at of [id, 'before-2', 'removal', '0s', ''])
        assert.equal((await ask(later, `GET shop/backup/archive?at=${at}&service=db&path=/data`)).status, 404, at)
      for (const Moment of [id, 'before-2', 'removal'])
        for (const stack of ['shop', 'old']) {
          const { status, text } = await ask(later, `POST ${stack}/restore/plan`, { From: 'shop', Moment })
          assert.ok(status === 404 || status === 409, `${Moment} as ${stack}: ${status} ${text}`)
        }
    }
    for (const user of [later, users.viewer]) assert.equal((await ask(user, 'GET shop/moments')).status, 404)
    await checkHidden()
    const deployedAtMs = Date.now()
    await deploy(later)
    await checkHidden()
    const { Moments } = JSON.parse((await ask(later, 'GET shop/moments')).text) as MomentListJson
    // The new stack may have a standby copy by now.
    const own = Moments.filter(({ Kind, Time }) => Kind === 'standby' && Date.parse(Time) >= deployedAtMs)
    assert.deepEqual(Moments, own)
    for (const { ID } of own)
      assert.doesNotMatch((await ask(later, `GET shop/backup/archive?at=${ID}&service=db&path=/data`)).text, /tuesday/)
  })
})
