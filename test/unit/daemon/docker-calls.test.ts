import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { findDockerCalls } from '#daemon/migration/removal/docker-calls.js'
import { JobFiles } from '#daemon/migration/removal/job-files.js'

describe('the search for scheduled jobs that call Docker', () => {
  let root: string
  beforeEach(() => void (root = mkdtempSync(join(tmpdir(), 'skep-jobs-'))))
  afterEach(() => rmSync(root, { recursive: true, force: true }))

  /** Returns the first sentence of each finding. */
  async function search(files: Record<string, string | Buffer>): Promise<string[]> {
    const passwd = 'root:x:0:0::/root:/bin/sh\nada:x:1000:1000::/home/ada:/bin/sh\n'
    for (const [path, content] of Object.entries({ '/etc/passwd': passwd, ...files })) {
      mkdirSync(dirname(join(root, path)), { recursive: true })
      writeFileSync(join(root, path), content)
    }
    const { Breaks, Unknown } = await findDockerCalls(new JobFiles(root, () => Promise.resolve()))
    assert.doesNotMatch([Breaks, Unknown].join(), /hunter2/)
    return [...Breaks, ...Unknown.map((one) => `unknown: ${one}`)].map((one) => one.replace(/\.( .*)?$/, ''))
  }

  for (const command of [
    'docker exec shop-db mysqldump -phunter2 >/backups/$(date +\\%F).sql',
    'PGPASSWORD=hunter2 /usr/bin/docker ps',
    'cd /srv && sudo -u ada nice -n 10 docker ps',
    'flock -n /run/lock/dump timeout 1h bash -c "A=hunter2 docker ps | gzip"',
    "su - ada -c 'docker ps'",
    'echo "$(docker ps -q)"',
    'D=$(which docker); $D ps',
    'C="docker compose"; $C ps',
    '(docker ps)',
    'monitor --key hunter2 docker exec db dump',
  ])
    it(`finds ${command}`, async () =>
      assert.deepEqual(await search({ '/etc/cron.d/dump': `# Nightly\n0 3 * * * root ${command}\n` }), [
        'The cron job at /etc/cron.d/dump:2 calls docker',
      ]))

  for (const command of [
    'skep exec db dump # was: docker exec',
    'tar cf /backups/docker /srv/docker',
    'cd /srv/docker && skep compose -f docker-compose.yml pull',
    'sudo -u docker true >/var/log/docker',
    'ssh other docker exec db dump',
    'echo "no docker; docker is gone"',
    'sh -c "du /srv/docker"',
    'test -x /usr/sbin/removed && /usr/sbin/removed',
  ])
    it(`passes ${command}`, async () =>
      assert.deepEqual(await search({ '/etc/crontab': `@daily docker ${command}\n#0 3 * * * root docker ps` }), []))

  it("follows the scripts of users' crontabs and of cron.daily, also in a circle", async () => {
    const found = await search({
      '/var/spool/cron/crontabs/ada':
        'PATH=/opt/bin\n@daily ~/nightly\n0 3 * * * renew\n0 4 * * * cd /srv; python3 a.py',
      '/home/ada/nightly': '#!/bin/sh\nHERE="$(cd "$(dirname "$0")" && pwd)"\n. "$HERE/lib/dump.sh"',
      '/home/ada/lib/dump.sh': '~/nightly\ncase $1 in\ndocker|lxc) exit;;\nesac\ndocker-compose ps',
      '/opt/bin/renew': 'docker ps',
      '/srv/a.py': 'import subprocess\nsubprocess.run(["docker", "login", "-p", "hunter2"])',
      '/etc/crontab': '25 6 * * * root run-parts /etc/cron.daily',
      '/etc/cron.daily/prune': '#!/bin/sh\ndocker system prune -f',
      '/etc/cron.daily/prune.dpkg-old': 'docker ps',
    })
    assert.deepEqual(found, [
      'The cron job at /var/spool/cron/crontabs/ada:2 calls docker-compose in /home/ada/lib/dump.sh:5',
      'The cron job at /var/spool/cron/crontabs/ada:3 calls docker in /opt/bin/renew:1',
      'The cron job at /var/spool/cron/crontabs/ada:4 calls docker in /srv/a.py:2',
      'A cron job in /etc/cron.daily calls docker in /etc/cron.daily/prune:2',
    ])
  })

  it('finds enabled timers, with their templates and drop-in files', async () => {
    const [system, user] = ['/etc/systemd/system', '/home/ada/.config/systemd/user']
    const [timer, service] = ['[Timer]\nOnCalendar=daily\n', '[Service]\nExecStart=-/usr/bin/docker \\\n ps']
    const found = await search({
      [`${system}/timers.target.wants/dump@shop.timer`]: '',
      [`${system}/dump@.timer`]: timer,
      [`${system}/dump@.service`]: '[Service]\nWorkingDirectory=/srv/%i\nExecStart=/bin/sh dump.sh',
      '/srv/shop/dump.sh': 'docker ps',
      [`${system}/disabled.timer`]: timer,
      [`${system}/disabled.service`]: service,
      [`${system}/timers.target.wants/changed.timer`]: '',
      '/lib/systemd/system/changed.timer': timer,
      '/lib/systemd/system/changed.service': service,
      [`${system}/changed.service.d/override.conf`]: '[Service]\nExecStart=\nExecStart=skep ps',
      [`${user}/timers.target.wants/own.timer`]: '',
      [`${user}/own.timer`]: `${timer}Unit=other.service`,
      [`${user}/other.service`]: service,
    })
    assert.deepEqual(found, [
      'The timer dump@shop.timer calls docker in /srv/shop/dump.sh:1',
      'The timer own.timer of /home/ada calls docker',
    ])
  })

  it('reads files with CRLF, a byte-order mark, UTF-16 or Latin-1', async () => {
    const text = '@daily root docker\r\n# café\r\n'
    const found = await search({
      '/etc/cron.d/a': `\ufeff${text}`,
      '/etc/cron.d/b': Buffer.from(`\ufeff${text}`, 'utf16le'),
      '/etc/cron.d/c': Buffer.from(text, 'latin1'),
    })
    assert.equal(found.filter((one) => one.endsWith(':1 calls docker')).length, 3)
  })

  it('says "unknown" of what it cannot read or find, and does not wait for a pipe', async () => {
    symlinkSync('loop', join(root, 'loop'))
    execFileSync('mkfifo', [join(root, 'pipe')])
    const found = await search({
      '/etc/crontab': '@daily root /loop; /pipe; /large\n@daily root $APP/hunter2',
      '/large': '#'.repeat(600_000),
    })
    assert.deepEqual(found, [
      'unknown: Could not search /loop (ELOOP), /large (it is larger than 512 kB) for scheduled calls of docker',
      'unknown: The cron job at /etc/crontab:2 runs a script that was not found',
    ])
  })
})
