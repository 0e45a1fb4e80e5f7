import { strict as assert } from 'node:assert'
import { generateKeyPairSync } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { anySignal } from '#base/abort.js'
import { imagesBackend } from '#daemon/backends/images.js'
import { hostPlatform } from '#engine/image/descriptor.js'
import { ImageTrust, type Proof } from '#engine/image/trust/image-trust.js'
import { readPolicy } from '#engine/image/trust/policy.js'
import { execOk } from '#sys/exec.js'
import { systemClock } from '#sys/system-clock.js'
import { FakeDaemon, fakeDeps } from '../support/api/fake-backends.js'
import { toolOrSkip } from '../support/images/field-tools.js'
import { ociLayout } from '../support/images/image-archive.js'
import { MemoryKeyValue } from '../support/cluster/memory-key-value.js'
import { RegistryHost } from '../support/registries/registry-host.js'
import { RegistryProcess, registryProgram } from '../support/registries/registry-process.js'
import { signatureFile } from '../support/images/signed-image.js'
import { tarOf } from '#base/tar/writer.js'
import { runLine } from '../unit/cli/support/run-line.js'
import { skipWithout } from '../support/skip.js'

/** `skep image sign` and `verify` with Debian's registry. */
describe('signing an image', function () {
  this.timeout(60_000)
  let folder: string
  let registry: RegistryProcess
  let host: RegistryHost
  let daemon: FakeDaemon

  before(async function () {
    if (registryProgram === undefined) skipWithout(this, 'docker-registry')
    folder = mkdtempSync(join(tmpdir(), 'skep-signing-'))
    registry = await RegistryProcess.start()
    const repository = `${registry.host}/team/app`
    const path = join(folder, 'policy.json')
    const rule = { type: 'sigstoreSigned', keyPath: signatureFile('team.pub') }
    writeFileSync(
      path,
      JSON.stringify({ default: [{ type: 'reject' }], transports: { docker: { [repository]: [rule] } } }),
    )
    const deps = { bucket: new MemoryKeyValue().bucket<Proof>('proofs'), clock: systemClock }
    host = await RegistryHost.open(systemClock, { trust: new ImageTrust(deps, { policy: readPolicy(path) }) })
    const images = imagesBackend(host.images, host.registries, host.scans, host.signatures)
    daemon = await FakeDaemon.start({ ...fakeDeps(), images: images as never })
    const { architecture } = hostPlatform()
    const other = architecture === 'amd64' ? 'arm64' : 'amd64'
    const layers = [[{ name: 'hello', content: 'hello' }]]
    const platforms = [architecture, other].map((one) => ({ architecture: one, layers }))
    const archive = tarOf(...ociLayout(`${repository}:1`, platforms, { attested: true }))
    const signal = new AbortController().signal
    await host.images.load(Readable.from([archive]), { quiet: true }, () => undefined, signal)
    const name = { domain: registry.host, path: 'team/app', tag: '1' }
    await host.registries.push(name, {}, () => undefined, signal)
  })
  after(async () => {
    await daemon?.[Symbol.asyncDispose]()
    await host?.[Symbol.asyncDispose]()
    await registry?.[Symbol.asyncDispose]()
    if (folder) rmSync(folder, { recursive: true })
  })

  const run = (line: string, environment: Record<string, string> = {}) =>
    runLine(`${line} ${registry.host}/team/app:1`, { host: daemon.host, environment: { HOME: folder, ...environment } })

  it('with a key of cosign lets hosts run it, and shows who signed what', async () => {
    const name = `${registry.host}/team/app:1`
    const refused = await run('image verify')
    assert.equal(refused.code, 1)
    assert.match(refused.stderr, /was refused: the signature policy asks for a signature, and it has none/)
    await assert.rejects(host.pull(name), /asks for a signature/)

    const key = signatureFile('team.key')
    assert.match((await run(`image sign --key ${key}`)).stderr, /team.key is encrypted: set COSIGN_PASSWORD/)
    assert.match(
      (await run(`image sign --key ${key}`, { COSIGN_PASSWORD: 'x' })).stderr,
      /wrong password for the private/,
    )
    const signed = await run(`image sign --key ${key}`, { COSIGN_PASSWORD: 'secret' })
    assert.match(signed.stdout, /^Signed 127\.0\.0\.1:\d+\/team\/app:1: sha256:[0-9a-f]{64}\n$/, signed.stderr)
    // Signing again with the same key changes nothing.
    await run(`image sign --key ${key}`, { COSIGN_PASSWORD: 'secret' })

    const accepted = await run('image verify')
    assert.equal(accepted.code, 0, accepted.stderr)
    assert.deepEqual(
      accepted.stdout
        .split('\n')
        .slice(1, 3)
        .map((line) => line.split(/\s{2,}/).slice(1, 2)[0]),
      ['cosign', 'bundle'],
    )
    assert.match(accepted.stderr, /team\/app:1 \(sha256:[0-9a-f]{64}\): accepted/)
    await host.pull(name)
    assert.ok(await host.gate.admitForRun({ ref: name }, new AbortController().signal))
  })

  it('works in both directions with the program cosign', async function () {
    const program = await toolOrSkip(this, 'cosign')
    const env = { HOME: folder, COSIGN_PASSWORD: 'secret' }
    const [key, publicKey] = [signatureFile('team.key'), signatureFile('team.pub')]
    const skep = (line: string) => runLine(line, { host: daemon.host, environment: env })
    const pushed = async (path: string): Promise<string> => {
      await host.images.tag(`${registry.host}/team/app:1`, `${registry.host}/${path}`, '1')
      await host.registries.push({ domain: registry.host, path, tag: '1' }, {}, () => undefined, anySignal())
      return `${registry.host}/${path}:1`
    }
    const ours = await pushed('ours')
    await skep(`image sign --key ${key} ${ours}`)
    for (const bundles of [true, false]) {
      const format = `--new-bundle-format=${bundles}`
      await execOk(program, ['verify', '--key', publicKey, '--insecure-ignore-tlog', format, ours], { env })
      const theirs = await pushed(`theirs-${bundles}`)
      const offline = ['--use-signing-config=false', '--tlog-upload=false']
      await execOk(program, ['sign', '--yes', '--key', key, ...offline, format, theirs], { env })
      const found = await skep(`image verify --key ${publicKey} ${theirs}`)
      assert.equal(found.code, 0, found.stderr)
    }
  })

  it('with another key does not help, and both are shown', async () => {
    const own = generateKeyPairSync('ed25519')
    writeFileSync(join(folder, 'own.key'), own.privateKey.export({ type: 'pkcs8', format: 'pem' }))
    writeFileSync(join(folder, 'own.pub'), own.publicKey.export({ type: 'spki', format: 'pem' }))
    assert.equal((await run(`image verify --key ${folder}/own.pub`)).code, 1)
    assert.equal((await run(`image sign --recursive --key ${folder}/own.key`)).stdout.match(/^Signed/gm)?.length, 3)
    const found = await run(`image verify --key ${folder}/own.pub`)
    assert.equal(found.code, 0, found.stderr)
    assert.match(found.stdout, /own\.pub/)
    assert.match(found.stdout, /unknown key .* no .*it is not by a key/)
    assert.match((await run(`image verify --key ${folder}/own.key`)).stderr, /it is a private key/)
    const missing = await run(`image sign --platform linux/s390x --key ${folder}/own.key`)
    assert.match(missing.stderr, /has no platform linux\/s390x: linux\/\w+, linux\/\w+/)
  })
})
