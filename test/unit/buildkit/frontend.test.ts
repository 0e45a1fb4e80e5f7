import { strict as assert } from 'node:assert'
import { readFrontend, requireSyntax } from '#buildkit/frontend.js'

describe('the attributes of the Dockerfile frontend', () => {
  it('are converted to the options of a build', () => {
    const plan = readFrontend('dockerfile.v0', {
      filename: 'Other',
      target: 'last',
      platform: 'linux/arm64',
      'build-arg:A': '1',
      'build-arg:B': '',
      'label:l': 'm',
      'no-cache': '',
      'image-resolve-mode': 'pull',
      'attest:provenance': 'type=provenance,mode=max',
      'attest:sbom': 'disabled=true',
      'cache-imports': '[{"Type":"registry","Attrs":{"ref":"old:1"}}]',
      'force-network-mode': 'host',
      'add-hosts': 'x=1.2.3.4,y=5.6.7.8',
      'shm-size': '1000',
      ulimit: 'nofile=1:2,core=-1',
      'cgroup-parent': '/c',
      'context:lib': 'local:_lib',
      'context:img': 'docker-image://busybox',
      'context:git::linux/amd64': 'https://example.com/x.git',
      'local-sessionid:_lib': 'other',
      'context:oci': `oci-layout://abc:latest@sha256:${'a'.repeat(64)}`,
      'frontend.caps': 'moby.buildkit.frontend.contexts+forward',
      'vcs:source': 'x',
      dockerfilekey: 'definitions',
    })
    assert.deepEqual(
      { ...plan, namedFolders: [...plan.namedFolders], layouts: [...plan.layouts], sessions: [...plan.sessions] },
      {
        context: { kind: 'local', name: 'context' },
        dockerfileFolder: 'definitions',
        filename: 'Other',
        namedFolders: [['lib', '_lib']],
        layouts: [['oci', { store: 'abc', digest: `sha256:${'a'.repeat(64)}` }]],
        sessions: [['_lib', 'other']],
        attestations: { provenance: { mode: 'max' } },
        cacheImports: [{ type: 'registry', ref: 'old:1' }],
        options: {
          target: 'last',
          platform: 'linux/arm64',
          args: { A: '1', B: '' },
          labels: { l: 'm' },
          noCache: true,
          cacheFrom: [],
          pull: true,
          quiet: false,
          squash: false,
          remove: true,
          removeAlways: true,
          hostConfig: {
            ShmSize: 1000,
            CgroupParent: '/c',
            NetworkMode: 'host',
            ExtraHosts: ['x=1.2.3.4', 'y=5.6.7.8'],
            Ulimits: [
              { Name: 'nofile', Soft: 1, Hard: 2 },
              { Name: 'core', Soft: -1, Hard: -1 },
            ],
          },
          namedContexts: { lib: 'context', img: 'docker-image://busybox', git: 'https://example.com/x.git' },
        },
      },
    )
  })

  it('give labels in the same order, however they are sorted', () => {
    const labels = (attributes: Record<string, string>) =>
      Object.keys(readFrontend('dockerfile.v0', attributes).options.labels)
    assert.deepEqual(labels({ 'label:b': '2', 'label:a': '1', 'label:c': '3' }), ['a', 'b', 'c'])
  })

  it('contain the place of the context', () => {
    const contextOf = (attributes: Record<string, string>) => readFrontend('dockerfile.v0', attributes).context
    assert.deepEqual(contextOf({}), { kind: 'local', name: 'context' })
    assert.deepEqual(contextOf({ contextkey: 'mine' }), { kind: 'local', name: 'mine' })
    assert.deepEqual(contextOf({ context: 'https://example.com/x.git#main' }), {
      kind: 'remote',
      url: 'https://example.com/x.git#main',
    })
    assert.deepEqual(contextOf({ context: 'http://buildkit-session/abc' }), { kind: 'upload', path: '/abc' })
  })

  const refused: [string, Record<string, string>, RegExp][] = [
    ['', {}, /the frontend {2}is not supported/],
    ['gateway.v0', { source: 'example.test/other' }, /image example.test\/other is not supported/],
    ['dockerfile.v0', { 'frontend.caps': 'moby.buildkit.frontend.none' }, /capability moby.buildkit.frontend.none/],
    ['dockerfile.v0', { 'context:a': 'target:b' }, /result of another target/],
    ['dockerfile.v0', { 'context:a': 'input:b' }, /an input that is not there/],
    ['dockerfile.v0', { 'cache-imports': '[{"Type":"gha","Attrs":{}}]' }, /--cache-from type=gha is not supported/],
    ['dockerfile.v0', { 'cache-imports': '[{"Type":"local","Attrs":{"src":"a"}}]' }, /needs the digest/],
    ['dockerfile.v0', { 'context:a': 'oci-layout://x' }, /a digest is expected/],
    ['dockerfile.v0', { 'context:../a': 'local:b' }, /invalid name of a context/],
    ['dockerfile.v0', { context: 'https://example.com/x.git', dockerfilekey: 'dockerfile' }, /have both in one place/],
    ['dockerfile.v0', { 'force-network-mode': 'other' }, /invalid network mode "other"/],
    ['dockerfile.v0', { 'shm-size': 'x' }, /invalid shm-size/],
    ['dockerfile.v0', { ulimit: 'x' }, /invalid ulimit "x"/],
    ['dockerfile.v0', { 'cache-imports': '{' }, /invalid cache-imports/],
  ]
  for (const [frontend, attributes, pattern] of refused) {
    it(`are refused: ${frontend} ${JSON.stringify(attributes)}`, () => {
      assert.throws(() => readFrontend(frontend, attributes), pattern)
    })
  }

  it('may name the image of the built-in frontend', () => {
    readFrontend('gateway.v0', { source: 'docker/dockerfile:1.7-labs' })
    requireSyntax('#!/usr/bin/env docker\n# syntax=docker.io/docker/dockerfile:1\nFROM x\n')
    requireSyntax('# escape=`\n# a comment, then no directive any more\n# syntax=other\nFROM x\n')
    assert.throws(() => requireSyntax('# escape=`\n#syntax = other:1 --x\nFROM x\n'), /image other:1 is not supported/)
  })
})

describe('a client of the frontend', () => {
  it('can ask a question instead of a build', () => {
    // buildx asks for this capability with each question.
    const caps = { 'frontend.caps': 'moby.buildkit.frontend.subrequests+forward' }
    assert.equal(readFrontend('dockerfile.v0', { requestid: 'frontend.outline', ...caps }).question, 'outline')
    assert.equal(readFrontend('dockerfile.v0', caps).question, undefined)
  })
})
