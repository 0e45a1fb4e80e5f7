import { strict as assert } from 'node:assert'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram } from '#engine/runtime/programs.js'
import { DockerEngine } from '../bench/docker-engine.js'
import { nodes, printLogs } from '../e2e/support.js'
import { Lab } from '../lab/lab.js'
import type { LabHost, Outcome } from '../lab/lab-host.js'
import { repositoryRoot } from '../lab/lab-paths.js'
import { busyboxArchive } from '../support/busybox-image.js'
import { readBlocks } from '../support/console-page.js'
import { eventually } from '../support/eventually.js'
import { runInPageShell } from '../support/page-shell.js'
import { skipWithout } from '../support/skip.js'
import { describeTree, writeVariedTree } from '../support/tree-facts.js'

const page = readFileSync(join(repositoryRoot, 'docs/guides/from-docker.md'), 'utf8')
const blocks = readBlocks(page).filter(({ language }) => language === 'sh')
const waiting = { timeoutMs: 120_000, everyMs: 500 }

/** Without virtual addresses and the routing mesh, Docker needs no IPVS in the kernel. */
const composeFile = `version: "3.8"
x-server: &server
  image: shop-web:1
  stop_grace_period: 0s
  deploy: { endpoint_mode: dnsrr }
services:
  web:
    <<: *server
    configs: [{ source: greeting, target: /www/index.html }]
    ports: [{ target: 80, published: 8080, mode: host }]
  db:
    <<: *server
    secrets: [db_password]
    volumes: ["data:/data", /anonymous]
volumes:
  data:
    labels: { purpose: "orders of the shop's $$customers *" }
configs:
  greeting: { external: true }
secrets:
  db_password: { external: true }
`

/** The same network namespace with a directory of its own, and so with other paths for a second daemon. */
function dockerSideOf(host: LabHost): LabHost {
  const folder = join(host.folder, '..', `d${host.n}`)
  mkdirSync(folder, { recursive: true })
  return Object.create(host, { folder: { value: folder }, name: { value: `d${host.n}` } }) as LabHost
}

describe('the guide for moving from Docker, followed beside a Docker swarm of two hosts', function () {
  this.timeout(600_000)
  let lab: Lab
  let engines: DockerEngine[] = []
  let anonymousVolume: string
  const blocksRun = new Set<string>()

  function tryShell(script: string, host: LabHost = lab.host(1)): Promise<Outcome> {
    const typed = script.replaceAll('192.0.2.1', lab.host(1).ipv4).replaceAll('/var/run/skep.sock', host.socketPath)
    return runInPageShell(host, host.folder, typed, { DOCKER_HOST: `unix://${dockerSideOf(host).socketPath}` })
  }

  async function shell(script: string, host?: LabHost): Promise<string> {
    const { code, stdout } = await tryShell(script, host)
    assert.equal(code, 0, `${script}\n${stdout}`)
    return stdout.trim()
  }

  /** The page's block that has these words. */
  function block(words: string): string {
    const { text } = blocks.find((one) => one.text.includes(words)) ?? assert.fail(`no block has "${words}"`)
    blocksRun.add(text)
    return text
  }

  /** The code in the page's prose that begins with these words. */
  const inline = (words: string): string =>
    new RegExp(`\`(${words}[^\`]*)\``).exec(page)?.[1] ?? assert.fail(`the page lacks "${words}"`)
  const copyVolumes = (stack: string): Promise<string> => shell(`stack=${stack}\n${block('copy_volume')}`)
  const dataPath = (program: string): Promise<string> =>
    shell(`${program} volume inspect -f '{{.Mountpoint}}' shop_data`)
  const inDatabase = (program: string, script: string): Promise<string> =>
    shell(`${program} exec "$(${program} ps -q -f name=shop_db)" sh -c '${script}'`)

  async function waitForShop(program: string): Promise<void> {
    const answers = async (): Promise<boolean> =>
      (await inDatabase(program, 'timeout 10 wget -qO- web')) === 'I am shop_web'
    await eventually(`the shop runs in ${program}`, answers, waiting)
  }

  async function stopShopInDocker(): Promise<void> {
    await shell(block('docker service scale'))
    await eventually("Docker's containers have ended", async () => (await shell('docker ps -q')) === '', waiting)
  }

  before(async function () {
    if (!(await findProgram('dockerd', process.env))) skipWithout(this, 'dockerd', 'run scripts/setup.sh --long')
    lab = await Lab.create({ hosts: 2 })
    engines = lab.hosts.map((host) => new DockerEngine(dockerSideOf(host)))
    for (const engine of engines) await engine.start()
    const { folder } = lab.host(1)
    writeFileSync(join(folder, 'compose.yml'), composeFile)
    writeFileSync(
      join(folder, 'image.tar'),
      await busyboxArchive([{ name: 'shop-web:1', command: ['httpd', '-f', '-h', '/www'] }]),
    )
    await shell(`set -e
      docker load -i image.tar
      docker swarm init --advertise-addr 192.0.2.1
      head -c 3000 /dev/urandom | tee password | docker secret create db_password -
      echo 'I am {{.Service.Name}}' | docker config create --label 'owner=the web team' --template-driver golang greeting -
      docker stack deploy --resolve-image never -c compose.yml shop`)
    const token = await shell('docker swarm join-token -q worker')
    await shell(`docker swarm join --availability drain --token ${token} 192.0.2.1`, lab.host(2))
    await waitForShop('docker')
    writeVariedTree(await dataPath('docker'))
    await Promise.all(lab.hosts.map((host) => host.startDaemon()))
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 10)
  })
  after(async () => {
    try {
      for (const { host } of engines) await host.tryDocker('swarm', 'leave', '--force')
      for (const engine of engines) await engine.stop()
    } finally {
      await lab?.close()
    }
  })

  it("starts a second swarm on both hosts, while Docker's goes on", async () => {
    const printed = await shell(block('swarm init'))
    await shell(`${/skep swarm join --token .*/.exec(printed)?.[0]} ${inline('--listen-addr')}`, lab.host(2))
    const areReady = async (host: LabHost): Promise<boolean> =>
      (await nodes(host)).filter(({ status }) => status === 'Ready').length === 2
    for (const host of [lab.host(1), dockerSideOf(lab.host(1))])
      await eventually('both nodes are ready', () => areReady(host), waiting)
    await waitForShop('docker')
  })

  it('copies a config with its labels and template', async () => {
    await shell(block('docker config ls'))
    const specIn = async (program: string): Promise<unknown> =>
      JSON.parse(await shell(`${program} config inspect -f '{{json .Spec}}' greeting`))
    assert.deepEqual(await specIn('skep'), await specIn('docker'))
  })

  it('copies a secret, and creates no empty one where no task has it', async () => {
    assert.notEqual((await tryShell(block('secret create').replace('shop_db', 'shop_web'))).code, 0)
    assert.equal(await shell('skep secret ls -q'), '')
    await shell(block('secret create'))
  })

  it('copies an image', async () => {
    assert.match(await shell(block('docker save')), /Loaded image: shop-web:1/)
  })

  it('copies no volume that a container still uses', async () => {
    assert.equal(await copyVolumes('shop'), 'a container still uses it\nNOT COPIED: shop_data')
    assert.equal(await shell('skep volume ls -q'), '')
  })

  it('copies no volume with options', async () => {
    await shell('docker volume create -o type=tmpfs -o device=tmpfs blog_cache')
    assert.equal(await copyVolumes('blog'), 'create it with its driver and options\nNOT COPIED: blog_cache')
    assert.equal(await shell('skep volume ls -q'), '')
  })

  it('leaves no volume behind whose files cannot be read', async () => {
    await shell(`docker volume create wiki_pages && rmdir "$(docker volume inspect -f '{{.Mountpoint}}' wiki_pages)"`)
    assert.match(await copyVolumes('wiki'), /^tar: .*NOT COPIED: wiki_pages$/s)
    assert.equal(await shell('skep volume ls -q'), '')
  })

  it('keeps an anonymous volume when the stack stops in Docker', async () => {
    await inDatabase('docker', 'echo kept >/anonymous/file')
    anonymousVolume = /[a-f0-9]{64}/.exec(await shell(inline('docker ps --no-trunc')))?.[0] ?? assert.fail('not listed')
    await shell(inline('docker create').replace('NAME', anonymousVolume).replace('IMAGE', 'shop-web:1'))
    await stopShopInDocker()
    await eventually('the task is removed', async () => (await shell('docker ps -aq -f name=shop_db')) === '', waiting)
    await shell(`docker volume inspect ${anonymousVolume}`)
  })

  it('copies no volume while skepd is stopped', async () => {
    await lab.host(1).stop()
    const printed = await copyVolumes('shop').finally(() => lab.host(1).startDaemon())
    assert.match(printed, /^Cannot connect .*NOT COPIED: shop_data$/s)
    assert.equal(await shell('skep volume ls -q'), '')
  })

  it('copies a volume with its labels, owners, modes, holes and extended attributes', async () => {
    const original = describeTree(await dataPath('docker'))
    assert.equal(await copyVolumes('shop'), 'copied: shop_data')
    for (const program of ['docker', 'skep']) {
      assert.equal(describeTree(await dataPath(program)), original)
      assert.deepEqual(JSON.parse(await shell(`${program} volume inspect -f '{{json .Labels}}' shop_data`)), {
        'com.docker.stack.namespace': 'shop',
        purpose: "orders of the shop's $customers *",
      })
    }
  })

  it('copies a single volume by its name', async () => {
    await shell(`stack=none\n${block('copy_volume')}${inline('copy_volume').replace('NAME', anonymousVolume)}`)
    assert.equal(await shell(`skep volume export ${anonymousVolume} | tar -xO`), 'kept')
  })

  it('stops a global service in Docker', async () => {
    await shell('docker service create -d --no-resolve-image --name agent --mode global --stop-signal KILL shop-web:1')
    const runs = async (): Promise<boolean> => (await shell('docker ps -q -f name=agent')) !== ''
    await eventually('its task runs', runs, waiting)
    await shell(inline('docker service update').replace('SERVICE', 'agent'))
    await eventually('its task has ended', async () => !(await runs()), waiting)
  })

  it('starts the stack in skep with its data, secret and config', async () => {
    await eventually('the restarted manager leads', () => shell('skep node ls'), waiting)
    await shell(block('skep stack deploy'))
    await waitForShop('skep')
    assert.equal(await inDatabase('skep', 'cat /data/sub/file'), 'one')
    assert.equal(await inDatabase('skep', 'sha256sum </run/secrets/db_password'), await shell('sha256sum <password'))
  })

  it('keeps newer data when the loop for volumes runs again', async () => {
    await inDatabase('skep', 'echo two >/data/sub/file')
    assert.equal(await copyVolumes('shop'), 'skep has a volume of this name\nNOT COPIED: shop_data')
    assert.equal(await inDatabase('skep', 'cat /data/sub/file'), 'two')
  })

  it('goes back to Docker, and forward again with what was written there', async () => {
    await shell(`${inline('skep stack rm')} && docker service scale -d shop_web=1 shop_db=1`)
    await waitForShop('docker')
    assert.equal((await lab.outside.http(`http://${lab.host(1).ipv4}:8080/`, waiting)).body, 'I am shop_web\n')
    assert.equal(await inDatabase('docker', 'cat /data/sub/file; echo three >/data/sub/file'), 'one')
    await stopShopInDocker()
    await eventually('the outdated copy is removed', () => shell(`${inline('skep volume rm')} shop_data`), waiting)
    assert.equal(await copyVolumes('shop'), 'copied: shop_data')
    await shell(block('skep stack deploy'))
    assert.equal(await inDatabase('skep', 'cat /data/sub/file'), 'three')
  })

  it("goes on after the hosts have left Docker's swarm", async () => {
    for (const host of lab.hosts) await shell(inline('docker swarm leave'), host)
    await waitForShop('skep')
  })

  it('has no block of commands that these tests leave out', () => {
    assert.deepEqual(
      blocks.filter(({ text }) => !blocksRun.has(text)),
      [],
    )
  })
})
