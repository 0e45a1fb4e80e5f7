import { strict as assert } from 'node:assert'
import { shortWarning } from '#model/builds/build-warning.js'
import { answerCall } from '#engine/build/calls/answer-call.js'
import { answerParts } from '#engine/build/calls/answer.js'
import { parseDockerfile } from '#engine/build/dockerfile/dockerfile.js'
import { DockerfileCheck, type CheckedBuild } from '#engine/build/dockerfile/lint/check-dockerfile.js'
import { NamedContexts } from '#engine/build/context/named-contexts.js'
import type { ImageConfigFile } from '#engine/image/manifest.js'

const platform = { os: 'linux', architecture: 'amd64' }

function image(config: ImageConfigFile['config'], architecture = 'amd64'): ImageConfigFile {
  return { os: 'linux', architecture, ...(config && { config }), rootfs: { type: 'layers', diff_ids: [] } }
}

async function check(lines: readonly string[], build: Partial<CheckedBuild> = {}): Promise<DockerfileCheck> {
  const made = new DockerfileCheck(parseDockerfile(lines.join('\n')), {
    args: {},
    platform,
    allStages: true,
    named: new NamedContexts({}),
    ignored: '',
    imageOf: () => Promise.resolve(undefined),
    ...build,
  })
  await made.run()
  return made
}

async function warnings(...given: Parameters<typeof check>): Promise<string[]> {
  return (await check(...given)).warnings.map(shortWarning).sort()
}

describe('the linter for Dockerfiles', () => {
  // The expected lines are what BuildKit 0.35.1 prints for the same file.
  it('finds what BuildKit finds, with its words', async () => {
    const dockerfile = [
      '# check=experimental=all',
      '# What this is',
      '',
      '# x the value',
      'ARG x=1',
      'ARG Tag',
      'ARG base=scratch',
      '# not a description',
      'FROM ${base} AS Build',
      'RUN a \\',
      '',
      '  b \\',
      '  # comment',
      '',
      '  c',
      'from scratch as build',
      'ENV A b',
      'ENV API_KEY=1 GITHUB_TOKEN_FILE=x B=$A C=$UNDEF D=$PATh E=${NOPE:-x} F=${A1}',
      'ARG PASSWORD',
      'ARG later',
      'ENV G=$later H=$TARGETARCH',
      'LABEL $q=1',
      'LABEL old one',
      'MAINTAINER me',
      'WORKDIR rel',
      'WORKDIR $nothing/x',
      'COPY --chown=$who --chmod=$m a$b <<EOT $dest',
      "hello $inside '$quoted \\$esc'",
      'EOT',
      'CMD a',
      'CMD ["b"]',
      'ENTRYPOINT x',
      'ENTRYPOINT y',
      'HEALTHCHECK NONE',
      'HEALTHCHECK CMD x',
      'EXPOSE 80/TCP 127.0.0.1:80:80 81:81 $port',
      'USER $user',
      'VOLUME x$vol',
      'STOPSIGNAL 9$sig',
      'RUN --mount=type=cache,target=/x$tgt,id=$cid echo $hidden',
      'Run x',
      'FROM scratch AS context',
      'FROM --platform=$TARGETPLATFORM scratch AS tp',
      'FROM --platform=linux/amd64 scratch',
      'FROM --platform=linux/amd64 scratch AS on-amd64',
      'FROM ${xx:-scratch} AS q',
      'FROM build AS child',
      'ENV I=$A J=$G K=$later L=$zz',
      'CMD x',
    ]
    assert.deepEqual(
      await warnings(dockerfile),
      [
        "ConsistentInstructionCasing: Command 'Run' should match the case of the command majority (uppercase) (line 41)",
        "ConsistentInstructionCasing: Command 'from' should match the case of the command majority (uppercase) (line 16)",
        'DuplicateStageName: Duplicate stage name "build", stage names should be unique (line 16)',
        "ExposeInvalidFormat: EXPOSE instruction should not define an IP address or host-port mapping, found '127.0.0.1:80:80' (line 36)",
        "ExposeInvalidFormat: EXPOSE instruction should not define an IP address or host-port mapping, found '81:81' (line 36)",
        "ExposeProtoCasing: Defined protocol '80/TCP' in EXPOSE instruction should be lowercase (line 36)",
        'FromPlatformFlagConstDisallowed: FROM --platform flag should not use constant value "linux/amd64" (line 44)',
        'InvalidDefinitionDescription: Comment for FROM should follow the format: `# build <description>` (line 9)',
        'JSONArgsRecommended: JSON arguments recommended for CMD to prevent unintended behavior related to OS signals (line 30)',
        'JSONArgsRecommended: JSON arguments recommended for CMD to prevent unintended behavior related to OS signals (line 49)',
        'JSONArgsRecommended: JSON arguments recommended for ENTRYPOINT to prevent unintended behavior related to OS signals (line 32)',
        'JSONArgsRecommended: JSON arguments recommended for ENTRYPOINT to prevent unintended behavior related to OS signals (line 33)',
        'LegacyKeyValueFormat: "ENV key=value" should be used instead of legacy "ENV key value" format (line 17)',
        'LegacyKeyValueFormat: "LABEL key=value" should be used instead of legacy "LABEL key value" format (line 23)',
        'MaintainerDeprecated: Maintainer instruction is deprecated in favor of using label (line 24)',
        'MultipleInstructionsDisallowed: Multiple CMD instructions should not be used in the same stage because only the last one will be used (line 30)',
        'MultipleInstructionsDisallowed: Multiple ENTRYPOINT instructions should not be used in the same stage because only the last one will be used (line 32)',
        'MultipleInstructionsDisallowed: Multiple HEALTHCHECK instructions should not be used in the same stage because only the last one will be used (line 34)',
        'NoEmptyContinuation: Empty continuation line (line 15)',
        'RedundantTargetPlatform: Setting platform to predefined $TARGETPLATFORM in FROM is redundant as this is the default behavior (line 43)',
        'ReservedStageName: Stage name should not use the same name as reserved stage "context" (line 42)',
        'SecretsUsedInArgOrEnv: Do not use ARG or ENV instructions for sensitive data (ARG "PASSWORD") (line 19)',
        'SecretsUsedInArgOrEnv: Do not use ARG or ENV instructions for sensitive data (ENV "API_KEY") (line 18)',
        "StageNameCasing: Stage name 'Build' should be lowercase (line 9)",
        "UndefinedArgInFrom: FROM argument 'xx' is not declared (did you mean x?) (line 46)",
        "UndefinedVar: Usage of undefined variable '$A1' (did you mean $A?) (line 18)",
        "UndefinedVar: Usage of undefined variable '$NOPE' (line 18)",
        "UndefinedVar: Usage of undefined variable '$PATh' (did you mean $PATH?) (line 18)",
        "UndefinedVar: Usage of undefined variable '$TARGETARCH' (line 21)",
        "UndefinedVar: Usage of undefined variable '$UNDEF' (line 18)",
        "UndefinedVar: Usage of undefined variable '$b' (did you mean $A?) (line 27)",
        "UndefinedVar: Usage of undefined variable '$cid' (line 40)",
        "UndefinedVar: Usage of undefined variable '$dest' (line 27)",
        "UndefinedVar: Usage of undefined variable '$inside' (line 27)",
        "UndefinedVar: Usage of undefined variable '$m' (did you mean $A?) (line 27)",
        "UndefinedVar: Usage of undefined variable '$nothing' (line 26)",
        "UndefinedVar: Usage of undefined variable '$q' (did you mean $A?) (line 22)",
        "UndefinedVar: Usage of undefined variable '$quoted' (line 27)",
        "UndefinedVar: Usage of undefined variable '$sig' (line 39)",
        "UndefinedVar: Usage of undefined variable '$tgt' (line 40)",
        "UndefinedVar: Usage of undefined variable '$user' (line 37)",
        "UndefinedVar: Usage of undefined variable '$vol' (line 38)",
        "UndefinedVar: Usage of undefined variable '$who' (line 27)",
        "UndefinedVar: Usage of undefined variable '$zz' (did you mean $A?) (line 48)",
        'WorkdirRelativePath: Relative workdir "rel" can have unexpected results if the base image changes (line 25)',
      ].sort(),
    )
  })

  it('looks for copied files that are ignored, unless there are exceptions', async () => {
    const dockerfile = ['FROM scratch', 'COPY a b ./x /', 'COPY . /', 'ADD y https://a.test/x /']
    const excluded = (word: string, path: string, line: number): string =>
      `CopyIgnoredFile: Attempting to ${word} file "${path}" that is excluded by .dockerignore (line ${line})`
    assert.deepEqual(await warnings(dockerfile, { ignored: '# x\na\nx\n*.md\n' }), [
      excluded('Copy', 'a', 2),
      excluded('Copy', 'x', 2),
    ])
    assert.deepEqual(await warnings(dockerfile, { ignored: 'a\n!a/b\n' }), [])
    assert.equal((await warnings(dockerfile, { ignored: '*' })).length, 5)
  })

  it('knows the variables and the platform of base images', async () => {
    const dockerfile = ['FROM base', 'ENV A=$OWN B=$OTHER', 'CMD a']
    const base = image({ Env: ['OWN=1'], Shell: ['/bin/bash'], OnBuild: ['ENV C=$none'] }, 'arm64')
    assert.deepEqual(await warnings(dockerfile, { imageOf: () => Promise.resolve(base) }), [
      'InvalidBaseImagePlatform: Base image base was pulled with platform "linux/arm64", expected "linux/amd64" for current build (line 1)',
      "UndefinedVar: Usage of undefined variable '$OTHER' (line 2)",
      "UndefinedVar: Usage of undefined variable '$none' (line 1)",
    ])
    const unknown = await check(dockerfile)
    assert.equal(unknown.isComplete, false)
    assert.deepEqual(
      unknown.warnings.map(({ rule }) => rule),
      ['JSONArgsRecommended'],
    )
  })

  it('can be told which rules count, and that they are errors', async () => {
    const dockerfile = ['FROM scratch AS Build', 'CMD x', 'ENV a b', '# check=skip=LegacyKeyValueFormat', 'ENV c d']
    const skip = '# check=skip=StageNameCasing,JSONArgsRecommended;error=true'
    const strict = await check([skip, ...dockerfile])
    assert.deepEqual(
      strict.warnings.map(({ rule, lines }) => [rule, lines.first]),
      [['LegacyKeyValueFormat', 4]],
    )
    assert.throws(() => strict.requireNone(), /^StatusError: lint violation found for rules: LegacyKeyValueFormat$/)
    const args = { BUILDKIT_DOCKERFILE_CHECK: 'skip=all' }
    assert.deepEqual(await warnings([skip, ...dockerfile], { args }), [])
    await assert.rejects(
      check(['# check=foo', 'FROM scratch']),
      /failed to parse check options: invalid check option "foo"/,
    )
  })

  it('checks only what the target needs', async () => {
    const dockerfile = ['FROM scratch AS a', 'CMD a', 'FROM scratch AS b', 'CMD b']
    assert.equal((await warnings(dockerfile)).length, 2)
    assert.equal((await warnings(dockerfile, { target: 'a' })).length, 1)
    assert.equal((await warnings(dockerfile, { allStages: false })).length, 1)
  })
})

describe('questions about a Dockerfile', () => {
  const text = [
    '# the default version',
    'ARG VERSION=1',
    '# VERSION the version',
    'ARG VERSION=2',
    '# unused thing',
    'ARG UNUSED=x',
    'ARG BASE=scratch',
    '# base the base',
    'FROM ${BASE} AS base',
    'ARG VERSION',
    '# LOCAL a local one',
    'ARG LOCAL=$VERSION',
    'ARG TARGETARCH',
    'RUN --mount=type=secret,id=one,required=true --mount=type=ssh --mount=type=secret,target=/x/two x',
    'FROM scratch AS other',
    'ARG OTHER=o',
    '# final the end',
    'FROM base AS final',
    'ARG LAST',
    'COPY --from=other / /',
  ].join('\n')
  const ask = async (question: string, dockerfile = text): Promise<Record<string, string>> => {
    const source = { name: 'Dockerfile', text: dockerfile }
    const options = { args: {}, namedContexts: {} } as unknown as Parameters<typeof answerCall>[1]['options']
    const asked = { source, options, platform: undefined, ignored: '' }
    return answerParts(await answerCall(question, asked, () => Promise.resolve(undefined)))
  }

  // BuildKit 0.35.1 prints these tables for the same file.
  it('are answered with the parameters of the target', async () => {
    assert.equal(
      (await ask('outline'))['result.txt'],
      'TARGET:      final\n' +
        'DESCRIPTION: the end\n' +
        '\n' +
        'BUILD ARG   VALUE     DESCRIPTION\n' +
        'VERSION     2         the version\n' +
        'BASE        scratch   \n' +
        'LOCAL       2         a local one\n' +
        'OTHER       o         \n' +
        'LAST                  \n' +
        '\n' +
        'SECRET   REQUIRED\n' +
        'one      true\n' +
        'two      \n' +
        '\n' +
        'SSH       REQUIRED\n' +
        'default   \n' +
        '\n',
    )
    const { args } = JSON.parse((await ask('outline'))['result.json'] ?? '') as { args: unknown[] }
    assert.deepEqual(args[0], {
      name: 'VERSION',
      description: 'the version',
      value: '2',
      location: { ranges: [{ start: { line: 4 }, end: { line: 4 } }] },
    })
  })

  it('are answered with the targets', async () => {
    assert.equal(
      (await ask('targets'))['result.txt'],
      'TARGET          DESCRIPTION\n' +
        'base            the base\n' +
        'other           \n' +
        'final (default) the end\n',
    )
  })

  it('are answered with the error that a build would have', async () => {
    const answer = await ask('lint', 'FROM scratch\nCMD x\nFOO x\n')
    assert.equal(answer['result.statuscode'], '1')
    const { buildError } = JSON.parse(answer['result.json'] ?? '') as { buildError: unknown }
    assert.deepEqual(buildError, {
      message: 'dockerfile parse error on line 3: unknown instruction: FOO (did you mean FROM?)',
      location: { ranges: [{ start: { line: 3 }, end: { line: 3 } }] },
    })
    await assert.rejects(ask('none'), /unsupported request frontend.none/)
  })
})
