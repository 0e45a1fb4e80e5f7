import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { chmodSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { dockerIsAtLeast, pathWithDocker } from '../../support/hosts/docker-client.js'
import { buildFolder } from '../../support/builds/build-folder.js'
import { eventually } from '../../support/eventually.js'
import { printLogs, removeContainers, startLab } from '../../lab/swarm.js'

describe('builds, by the docker client', function () {
  let lab: Lab
  let host: LabHost

  before(async () => {
    lab = await startLab(1)
    host = lab.host(1)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
    await removeContainers(host)
  })
  after(async () => {
    await lab?.close()
  })

  /** Creates a directory with these files. */
  const context = (files: Record<string, string>): string => buildFolder(lab.folder, files)
  const tryBuild = (folder: string, ...args: string[]) =>
    host.run('docker', ['-H', `unix://${host.socketPath}`, 'build', ...args, folder], { env: { DOCKER_BUILDKIT: '0' } })
  const build = async (folder: string, ...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await tryBuild(folder, ...args)
    assert.equal(code, 0, `${stdout}${stderr}`)
    return stdout
  }
  const run = (...args: string[]): Promise<string> => host.docker('run', '--rm', ...args)

  it('uses the cache of an earlier build until something changes', async () => {
    const files = {
      Dockerfile:
        'FROM busybox\nARG V=1\nCOPY file /file\nRUN cat /proc/sys/kernel/random/uuid > /when; echo $V\nCMD cat /when\n',
      file: 'a',
    }
    const folder = context(files)
    await build(folder, '-t', 'cached')
    const first = await run('cached')
    assert.equal((await build(folder, '-t', 'cached')).match(/Using cache/g)?.length, 4)
    assert.equal(await run('cached'), first)
    assert.doesNotMatch(await build(folder, '--no-cache', '-t', 'fresh'), /Using cache/)
    assert.notEqual(await run('fresh'), first)
    assert.equal((await build(folder, '--build-arg', 'V=2')).match(/Using cache/g)?.length, 2)
    writeFileSync(join(folder, 'file'), 'b')
    assert.equal((await build(folder)).match(/Using cache/g)?.length, 1)
    chmodSync(join(folder, 'file'), 0o755)
    assert.equal((await build(folder)).match(/Using cache/g)?.length, 1)
  })

  it('builds the stages that the target needs and copies between them', async () => {
    const folder = context({
      Dockerfile: [
        'FROM busybox AS tools',
        'RUN echo tool > /tool && chmod 750 /tool && ln -s tool /link',
        'FROM scratch AS files',
        'COPY --from=tools /tool /link /out/',
        'FROM tools AS wanted',
        'COPY --from=files --chown=33:44 --chmod=640 /out/tool /final/tool',
        'COPY --from=0 /tool /bin/tool',
        'COPY --from=web:1 /bin/busybox /other',
        'CMD ["sh", "-c", "ls -ln /final/tool; ls -ln /bin/tool"]',
        // The classic builder carries out all stages up to the target.
        'FROM busybox AS unused',
        'RUN exit 9',
      ].join('\n'),
    })
    const out = await build(folder, '--target', 'wanted', '-t', 'staged')
    assert.doesNotMatch(out, /exit 9/)
    const [final, other] = (await run('staged')).split('\n').map((line) => line.split(/\s+/).slice(0, 4))
    assert.deepEqual([final?.[0], final?.[2], final?.[3]], ['-rw-r-----', '33', '44'])
    assert.deepEqual([other?.[0], other?.[2], other?.[3]], ['-rwxr-x---', '0', '0'])
    assert.match(await build(folder, '--target', 'tools', '-t', 'tools'), /Step 2\/2/)
    assert.match((await tryBuild(folder, '--target', 'none')).stderr, /target stage "none" could not be found/)
  })

  it('applies .dockerignore and wildcards, unpacks archives and keeps directories unchanged', async () => {
    const folder = context({
      Dockerfile:
        'FROM busybox\nCOPY . /all/\nCOPY *.tx[t] /texts/\nADD packed.tar.gz /unpacked/\nCOPY packed.tar.gz /plain\nCOPY one.txt /tmp/\nCOPY link /followed\n',
      '.dockerignore': '# comment\nsecret*\n**/*.log\n!keep.log\n',
      'one.txt': '1',
      'two.txt': '2',
      'other.md': 'x',
      secret: 's',
      'deep/a.log': 'l',
      'keep.log': 'k',
      'pack/in': 'packed',
    })
    symlinkSync('one.txt', join(folder, 'link'))
    execFileSync('tar', [
      '-czf',
      join(folder, 'packed.tar.gz'),
      '-C',
      join(folder, 'pack'),
      '--owner=12',
      '--group=13',
      '--numeric-owner',
      'in',
    ])
    await build(folder, '-t', 'copied')
    const show =
      'cd /all; ls -A; ls deep; ls /texts; ls -ln /unpacked/in; cat /unpacked/in; echo; head -c 2 /plain | od -An -tx1; ls -ld /tmp; ls -l /followed'
    const out = await run('copied', 'sh', '-c', show)
    assert.doesNotMatch(out, /secret|a\.log/)
    assert.match(out, /keep\.log/)
    assert.match(out, /one\.txt\ntwo\.txt\n-rw-r--r--\s+1 12\s+13\s.*\npacked\n 1f 8b\n/)
    assert.match(out, /^drwxrwxrwt .*\/tmp$/m)
    assert.match(out, /^-rw-r--r-- .*\/followed$/m)
  })

  it('keeps triggers for the builds on top', async () => {
    await build(
      context({ Dockerfile: 'FROM busybox\nONBUILD COPY app /app\nONBUILD RUN cat /app > /seen\n' }),
      '-t',
      'parent',
    )
    const out = await build(context({ Dockerfile: 'FROM parent\nCMD cat /seen\n', app: 'mine' }), '-t', 'child')
    assert.match(out, /# Executing 2 build triggers/)
    assert.equal(await run('child'), 'mine')
  })

  it('labels, prints only the id when asked, and takes the Dockerfile from elsewhere', async () => {
    const folder = context({ 'sub/Other': 'FROM busybox\nRUN echo quiet\n' })
    const id = await build(folder, '-q', '-f', join(folder, 'sub/Other'), '--label', 'who=me', '-t', 'labelled')
    assert.match(id, /^sha256:[0-9a-f]{64}\n$/)
    assert.equal(
      await host.docker('image', 'inspect', '--format', '{{.Config.Labels.who}} {{.Id}}', 'labelled'),
      `me ${id.trim()}`,
    )
  })

  it('leaves a container for each step with --rm=false, with the limits of the build', async () => {
    const folder = context({ Dockerfile: 'FROM busybox\nLABEL left=yes\nRUN true\n' })
    await build(folder, '--rm=false', '--cpu-shares=100')
    const ids = (await host.docker('ps', '-aq', '--filter', 'label=left=yes')).split('\n')
    const format = '{{.State.Status}} {{.HostConfig.CpuShares}}'
    assert.equal(await host.docker('inspect', '--format', format, ...ids), 'exited 100\ncreated 100')
    await host.docker('rm', ...ids)
  })

  it('reports errors with their line', async () => {
    const fails = async (dockerfile: string, pattern: RegExp): Promise<void> => {
      const outcome = await tryBuild(context({ Dockerfile: dockerfile, file: 'x' }), '--force-rm')
      assert.notEqual(outcome.code, 0, dockerfile)
      assert.match(outcome.stderr, pattern)
    }
    await fails('FROM busybox\n\nFOO bar\n', /dockerfile parse error on line 3: unknown instruction: FOO/)
    await fails('RUN true\n', /no build stage in current context/)
    await fails(
      'FROM busybox\nRUN echo about; exit 3\n',
      /The command '\/bin\/sh -c echo about; exit 3' returned a non-zero code: 3 \(Dockerfile line 2\)/,
    )
    await fails('FROM busybox\nCOPY none /x\n', /COPY failed: file not found in build context.*none.*line 2/)
    await fails('FROM busybox\nCOPY ../../../etc/hostname /x\n', /COPY failed: file not found/)
    await fails('FROM scratch\nRUN true\n', /RUN needs a file system/)
    await fails('FROM busybox\nRUN --mount=type=cache true\n', /target mount point is required.*line 2/)
    await fails('FROM busybox\nRUN --mount=type=secret,id=s,required=true true\n', /secret s: not found.*line 2/)
    await fails('FROM busybox\nRUN --security=insecure true\n', /RUN --security=insecure is not allowed.*line 2/)
    await fails('FROM busybox\nSTOPSIGNAL nope\n', /Invalid signal: nope/)
    assert.equal(await host.docker('ps', '-aq'), '')
  })

  it('keeps the rules of the classic builder apart from those of BuildKit, also with the steps of the other', async () => {
    const lines = [
      ...['FROM busybox', 'ENV WHO=env', 'ARG WHO=arg', 'RUN echo $WHO > /seen', 'LABEL who=$WHO'],
      ...['USER 7', 'WORKDIR /made', 'USER 0', 'COPY none* file /made/'],
      ...['VOLUME /data', 'RUN [ -d /data ] && echo mounted >> /seen; mkdir -p /data; touch /data/written'],
    ]
    const folder = context({ Dockerfile: lines.join('\n'), file: 'x' })
    const result = async (): Promise<string[]> => {
      const files = await run('rules', 'sh', '-c', 'cat /seen; stat -c %u /made; ls /data')
      return [await host.docker('inspect', '-f', '{{.Config.Labels.who}}', 'rules'), ...files.split('\n')]
    }
    const volumes = await host.docker('volume', 'ls', '-q')
    await build(folder, '-t', 'rules')
    assert.deepEqual(await result(), ['env', 'env', 'mounted', '0'])
    assert.equal(await host.docker('volume', 'ls', '-q'), volumes)
    await host.skep('build', '-t', 'rules', folder)
    assert.deepEqual(await result(), ['arg', 'arg', '7', 'written'])

    // With the same steps below, only the builder tells these apart.
    for (const [rest, check, classic, buildKit] of [
      ['USER 7\nWORKDIR /made', 'stat -c %u /made', '0', '7'],
      ['VOLUME /tmp\nRUN touch /tmp/written', 'ls /tmp', '', 'written'],
    ] as const) {
      const same = context({ Dockerfile: `FROM busybox\n${rest}` })
      await host.skep('build', '-t', 'rules', same)
      assert.equal(await run('rules', 'sh', '-c', check), buildKit)
      await build(same, '-t', 'rules')
      assert.equal(await run('rules', 'sh', '-c', check), classic)
    }
  })

  it('keeps the details of the classic builder', async () => {
    const inspect = async (dockerfile: string, field: string): Promise<string> => {
      await build(context({ Dockerfile: dockerfile, file: 'x' }), '-t', 'detail')
      return host.docker('image', 'inspect', '--format', `{{json .${field}}}`, 'detail')
    }
    const path = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
    assert.equal(await inspect('FROM scratch\nENV A=b C=$PATH', 'Config.Env'), `["PATH=${path}","A=b","C=${path}"]`)
    assert.equal(await inspect('FROM scratch\nENV PATH=/x', 'Config.Env'), '["PATH=/x"]')
    assert.equal(await inspect('FROM scratch\nENV A=b', 'Config.WorkingDir'), '""')
    assert.equal(await inspect('FROM scratch\nMAINTAINER me', 'Config.Cmd'), 'null')
    assert.equal(await inspect('FROM scratch\nCMD ["a"]\nENTRYPOINT ["b"]\nCMD []', 'Config.Cmd'), 'null')
    assert.equal(
      await inspect('FROM scratch\nEXPOSE 80 2375', 'Id'),
      await inspect('FROM scratch\nEXPOSE 2375 80', 'Id'),
    )
    await inspect('FROM busybox\nRUN []', 'Id')

    const folder = context({ file: 'x' })
    execFileSync('tar', ['-cf', join(folder, 'cut.tar'), '-C', folder, 'file'])
    truncateSync(join(folder, 'cut.tar'), 2047)
    for (const [dockerfile, pattern] of [
      ['FROM busybox\nARG =foo', /ARG names can not be blank/],
      ['FROM busybox\nRUN touch /foo\nVOLUME /foo', /file exists/],
      ['FROM busybox\nCOPY none* /to/', /COPY failed: no source files were specified/],
      ['FROM busybox\nCOPY * /to', /more than one source file, the destination must be a directory/],
      ['FROM busybox\nADD cut.tar /', /ADD failed: .*cut off/],
      ['FROM busybox\nCOPY --from=localhost:1/none /a /a', /invalid from flag value localhost:1\/none: /],
    ] as const) {
      writeFileSync(join(folder, 'Dockerfile'), dockerfile)
      const { code, stderr } = await tryBuild(folder)
      assert.notEqual(code, 0, dockerfile)
      assert.match(stderr, pattern)
    }

    await host.docker('run', '--name', 'changed', 'detail', 'true')
    await host.docker('commit', '-c', 'ENV PATH=/x:$PATH', '-c', 'ENV B=${PATH%%:*}', 'changed', 'detail:changed')
    assert.equal(
      await host.docker('image', 'inspect', '--format', '{{json .Config.Env}}', 'detail:changed'),
      `["PATH=/x:${path}","B=/x"]`,
    )

    const since = String(Date.now() / 1000)
    const piped = await host.run(
      'docker',
      ['-H', `unix://${host.socketPath}`, 'build', '-q', '-t', 'piped', '-f', '-', folder],
      { env: { DOCKER_BUILDKIT: '0' }, input: 'FROM busybox\nADD file /piped\nRUN ls / > /names\n' },
    )
    assert.equal(piped.code, 0, piped.stderr)
    assert.doesNotMatch(await run('piped', 'cat', '/names'), /Dockerfile/)
    const events = await host.docker(
      ...['events', '--since', since, '--until', String(Date.now() / 1000 + 0.001)],
      ...['--filter', `image=${piped.stdout.trim()}`, '--format', '{{.Type}} {{.Action}}'],
    )
    // Clients before API 1.46 get no event for a new image.
    const created = (await dockerIsAtLeast(27)) ? ['image create'] : []
    assert.deepEqual(events.match(/^image .*$/gm), [...created, 'image tag'])
  })

  it('ends with its client', async () => {
    const folder = context({ Dockerfile: 'FROM busybox\nRUN echo began; sleep 1000\n' })
    const client = host.spawn('docker', ['-H', `unix://${host.socketPath}`, 'build', folder], {
      env: { ...process.env, PATH: pathWithDocker, DOCKER_BUILDKIT: '0' },
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    const ended = new Promise((resolve) => client.once('close', resolve))
    await new Promise<void>((resolve) =>
      client.stdout?.on('data', (data: Buffer) => /^began/m.test(data.toString()) && resolve()),
    )
    client.kill('SIGKILL')
    await ended
    await eventually('the container of the build is gone', async () => (await host.docker('ps', '-aq')) === '')
  })
})
