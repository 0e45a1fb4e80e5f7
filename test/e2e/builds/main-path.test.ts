import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { printLogs, startLab } from '../../lab/swarm.js'
import { buildFolder } from '../../support/builds/build-folder.js'

describe('the main path of builds', function () {
  this.timeout(180_000)
  let lab: Lab
  let host: LabHost

  before(async () => {
    lab = await startLab(1)
    host = lab.host(1)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  const run = (...args: string[]): Promise<string> => host.docker('run', '--rm', ...args)
  const buildWithDocker = (folder: string, ...args: string[]): Promise<string> =>
    host.runOk('docker', ['-H', `unix://${host.socketPath}`, 'build', ...args, folder], {
      env: { DOCKER_BUILDKIT: '0' },
    })

  it('makes an image step by step, and says so as the classic builder does', async () => {
    const folder = buildFolder(lab.folder, {
      Dockerfile: [
        'ARG BASE=busybox',
        'FROM $BASE',
        'ARG GREETING',
        'ENV COLOUR=blue SIZE="very large" TARGET=/srv',
        'WORKDIR $TARGET/app',
        'COPY files/ ./',
        'COPY one.txt two.txt /texts/',
        'VOLUME /data',
        'RUN echo "$GREETING $COLOUR" > greeting && \\',
        '    # in between',
        '    echo more >> greeting && touch /data/file',
        'RUN ["sh", "-c", "echo $0 exec > /exec", "as"]',
        'USER nobody',
        'EXPOSE 80 53/udp',
        'LABEL a=b "c d"="e f"',
        'STOPSIGNAL SIGINT',
        'HEALTHCHECK --interval=5s --retries=2 CMD true',
        'ENTRYPOINT ["cat"]',
        'CMD ["greeting"]',
      ].join('\n'),
      'files/inner/file': 'inner',
      'one.txt': '1',
      'two.txt': '2',
    })
    const out = await buildWithDocker(folder, '-t', 'made:1', '-t', 'made:again', '--build-arg', 'GREETING=hello')
    assert.match(out, /^Step 1\/17 : ARG BASE=busybox$/m)
    assert.match(out, /^Step 2\/17 : FROM \$BASE\n ---> [0-9a-f]{12}$/m)
    assert.match(out, /^ ---> Running in [0-9a-f]{12}$/m)
    assert.match(out, /Successfully built [0-9a-f]{12}\nSuccessfully tagged made:1\nSuccessfully tagged made:again/)
    assert.equal(await run('made:1'), 'hello blue\nmore')
    assert.equal(
      await run(
        '--entrypoint',
        'sh',
        'made:1',
        '-c',
        'cat inner/file /texts/one.txt /texts/two.txt /exec; pwd; id -un; echo $SIZE',
      ),
      'inner12as exec\n/srv/app\nnobody\nvery large',
    )
    const config = JSON.parse(
      await host.docker('image', 'inspect', '--format', '{{json .Config}}', 'made:1'),
    ) as Record<string, unknown>
    assert.deepEqual(config['ExposedPorts'], { '53/udp': {}, '80/tcp': {} })
    assert.deepEqual(config['Labels'], { a: 'b', 'c d': 'e f' })
    assert.deepEqual(config['Healthcheck'], { Test: ['CMD-SHELL', 'true'], Interval: 5_000_000_000, Retries: 2 })
    assert.deepEqual([config['StopSignal'], config['Volumes']], ['SIGINT', { '/data': {} }])
    assert.equal(await host.docker('ps', '-aq'), '')
    // The images of the steps are parts of this one, so they are neither listed nor pruned.
    assert.doesNotMatch(await host.docker('images'), /<none>/)
    await host.docker('image', 'prune', '-f')
    assert.match(await buildWithDocker(folder, '--build-arg', 'GREETING=hello'), /Using cache/)
  })

  it('builds in stages with skep, and runs again only the steps after a changed file', async () => {
    const folder = buildFolder(lab.folder, {
      Dockerfile: [
        'FROM busybox AS compiler',
        'RUN cat /proc/sys/kernel/random/uuid > /stamp',
        'COPY source /',
        'RUN tr a-z A-Z < /source > /program',
        'FROM busybox',
        'COPY --from=compiler /program /stamp /',
        'CMD ["cat", "/program", "/stamp"]',
      ].join('\n'),
      source: 'one\n',
    })
    await host.skep('build', '-t', 'app', folder)
    const first = await run('app')
    assert.match(first, /^ONE\n[0-9a-f-]{36}$/)
    writeFileSync(join(folder, 'source'), 'two\n')
    await host.skep('build', '-t', 'app', folder)
    assert.equal(await run('app'), first.replace('ONE', 'TWO'))
  })
})
