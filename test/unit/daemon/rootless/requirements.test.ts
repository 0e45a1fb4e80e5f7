import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { lastId, mapsAllUsers } from '#engine/kernel/own-users.js'
import { resolvConf } from '#daemon/rootless/name-servers.js'
import { refuseSettings } from '#daemon/rootless/refused-settings.js'
import { behindRoot, findMeans, namespaceRemedy } from '#daemon/rootless/requirements.js'
import { withUserPaths } from '#daemon/rootless/user-paths.js'
import { daemonFlags } from '#daemon/flags.js'
import { parseFlags } from '#base/flags.js'
import { describeLack } from '#daemon/host-lack.js'

describe('a daemon that an ordinary user starts', () => {
  let folder: string
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'rootless-'))))
  afterEach(() => rmSync(folder, { recursive: true }))

  it('needs subordinate ids, and says how to get them', async () => {
    const file = join(folder, 'subuid')
    const { username } = userInfo()
    writeFileSync(file, 'somebody:100000:65536\n')
    const { missing, means } = await findMeans(process.env, { subuid: file, subgid: file })
    assert.equal(means, undefined)
    const remedy = `add them with "usermod --add-subuids 165536-231071 ${username}" as root`
    assert.ok(missing.map(describeLack).includes(`${file}: it has no ids for ${username}; ${remedy}`))
  })

  it('becomes root in its namespace, before its subordinate ids', () => {
    assert.deepEqual(behindRoot(1000, [{ inside: 0, outside: 100_000, count: 65_536 }]), [
      { inside: 0, outside: 1000, count: 1 },
      { inside: 1, outside: 100_000, count: 65_536 },
    ])
    assert.deepEqual([mapsAllUsers('  0  0 4294967295\n'), mapsAllUsers('0 1000 1\n1 100000 65536\n')], [true, false])
    assert.equal(lastId('0 1000 1\n1 100000 65536\n'), 65_536)
  })

  it('names the setting of the host that forbids user namespaces', () => {
    const read = (name: string): string | undefined => (name.includes('apparmor') ? '1' : undefined)
    assert.match(namespaceRemedy(read), /write "kernel.apparmor_restrict_unprivileged_userns=0" into/)
    assert.equal(
      namespaceRemedy(() => undefined),
      '',
    )
  })

  it('has its files in the directories of its user', () => {
    const { values, given } = parseFlags(daemonFlags, ['--data-root', '/data'], true)
    const places = withUserPaths(values, given, { HOME: folder, XDG_RUNTIME_DIR: folder })
    assert.equal(places['data-root'], '/data')
    assert.equal(places['config-file'], join(folder, '.config/skep/daemon.json'))
    assert.deepEqual(places.host, [`unix://${folder}/skep.sock`])
    assert.throws(() => withUserPaths(values, given, { HOME: folder }), /needs the variable XDG_RUNTIME_DIR: log in/)
    assert.throws(
      () => withUserPaths(values, given, { HOME: folder, XDG_RUNTIME_DIR: join(folder, 'none') }),
      /cannot write to .*none, the directory in XDG_RUNTIME_DIR/,
    )
  })

  it('refuses settings that cannot work', () => {
    const config = { host: ['unix:///a'], 'metrics-addr': undefined, 'userns-remap': undefined }
    refuseSettings(config)
    assert.throws(() => refuseSettings({ ...config, host: ['tcp://0.0.0.0:2375'] }), /use "-H ssh:/)
    assert.throws(() => refuseSettings({ ...config, 'metrics-addr': '0.0.0.0:1' }), /metrics are also at/)
    assert.throws(() => refuseSettings({ ...config, 'userns-remap': 'default' }), /cannot be used without root/)
  })

  it('asks for names where slirp4netns answers, with the host’s search domains', () => {
    assert.equal(
      resolvConf('# local\nnameserver 127.0.0.53\nsearch example.com\noptions edns0\n'),
      'nameserver 10.0.2.3\nsearch example.com\noptions edns0\n',
    )
  })
})
