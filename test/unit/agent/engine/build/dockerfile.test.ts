import { strict as assert } from 'node:assert'
import { parseDockerfile, parseTrigger } from '#engine/build/dockerfile/dockerfile.js'
import { findStage, neededStages } from '#engine/build/dockerfile/stage-plan.js'

describe('a Dockerfile', () => {
  it('is read into stages, with lines joined and comments left out', () => {
    const { globals, stages, escape } = parseDockerfile(
      [
        '# syntax=docker/dockerfile:1',
        'ARG V=1',
        'FROM --platform=linux/amd64 base:$V AS First',
        'RUN a && \\',
        ' # comment',
        '  b',
        'copy --from=x --chown=1:2 a b',
        'FROM first',
      ].join('\r\n'),
    )
    assert.equal(escape, '\\')
    assert.deepEqual(
      globals.map(({ text }) => text),
      ['V=1'],
    )
    assert.deepEqual(
      stages.map(({ name, base, platform }) => [name, base, platform]),
      [
        ['first', 'base:$V', 'linux/amd64'],
        [undefined, 'first', undefined],
      ],
    )
    const [run, copy] = stages[0]?.instructions ?? []
    assert.equal(run?.text.replace(/\s+/g, ' '), 'a && b')
    assert.deepEqual([run?.line, copy?.line, copy?.keyword], [4, 7, 'COPY'])
    assert.deepEqual(
      [...(copy?.flags ?? [])],
      [
        ['from', 'x'],
        ['chown', '1:2'],
      ],
    )
    assert.equal(copy?.original, 'COPY --from=x --chown=1:2 a b')
  })

  it('may have any number of comments', () => {
    // Copying the earlier comments for each one would take hours here.
    const { stages } = parseDockerfile(`${'# c\n'.repeat(1_000_000)}FROM scratch`)
    assert.equal(stages[0]?.from.comments.length, 1_000_000)
  })

  it('can name another escape character', () => {
    const { escape, stages } = parseDockerfile('# escape=`\nFROM a\nRUN b `\n c\n')
    assert.equal(escape, '`')
    assert.equal(stages[0]?.instructions[0]?.text.replace(/\s+/g, ' '), 'b c')
  })

  const wrong: [string, RegExp][] = [
    ['', /cannot be empty/],
    ['# only a comment\n', /file with no instructions/],
    ['\n\t\n', /file with no instructions/],
    ['ARG A\n', /no build stage/],
    ['RUN a\n', /parse error on line 1: no build stage in current context/],
    ['FROM a b\n', /line 1: FROM requires either one or three arguments/],
    ['FROM a AS 1x\n', /line 1: invalid name for build stage: "1x"/],
    ['FROM a\n\n  # b\n  NONE x\n', /parse error on line 4: unknown instruction: NONE/],
    ['FROM a\nconstructor x\n', /line 2: unknown instruction: constructor/],
    ['FROM a\nRUN\n', /line 2: RUN requires at least one argument/],
    ['FROM a\n  ONBUILD\n  ', /parse error on line 2: ONBUILD requires at least one argument/],
    ['FROM a\nCOPY --chown a b\n', /line 2: missing a value on flag: --chown/],
    ['FROM a\nCOPY --link= a b\n', /line 2: missing a value on flag: --link/],
    ['FROM a\nCOPY --chmod=1 --chmod=2 a b\n', /line 2: duplicate flag specified: --chmod/],
    ['FROM a\nCOPY --sideways a b\n', /line 2: unknown flag: --sideways/],
    ['FROM a\nCOPY --link=maybe a b\n', /line 2: expecting boolean value for flag --link, not: maybe/],
    ['FROM a\nRUN <<EOF\nx\n', /line 2: unterminated heredoc: EOF/],
    ['# syntax=x\n# escape=x\nFROM a\n', /line 2: invalid escape token 'x'/],
    ['# escape=`\n# Escape=`\nFROM a\n', /line 2: only one escape parser directive/],
  ]
  for (const [text, pattern] of wrong)
    it(`cannot be ${JSON.stringify(text)}`, () => assert.throws(() => parseDockerfile(text), pattern))

  it('needs only the stages that its target depends on', () => {
    const { stages } = parseDockerfile(
      'FROM x AS a\nFROM y AS b\nFROM z AS c\nCOPY --from=a /f /f\nFROM c AS d\nFROM b AS e\nCOPY --from=0 /f /f\n',
    )
    const names = (target?: string, replaced?: string, all?: boolean): (string | undefined)[] =>
      neededStages(stages, {
        ...(all !== undefined && { all }),
        ...(target !== undefined && { target }),
        baseOf: ({ base }) => base,
        isReplaced: (name) => name === replaced,
      }).map(({ name }) => name)
    assert.deepEqual(names(), ['a', 'b', 'e'])
    assert.deepEqual(names('D'), ['a', 'c', 'd'])
    assert.deepEqual(names('1'), ['b'])
    assert.deepEqual(names('d', 'a'), ['c', 'd'])
    // Docker's classic builder builds the others too.
    assert.deepEqual(names('c', undefined, true), ['a', 'b', 'c'])
    assert.throws(() => names('none'), /target stage "none" could not be found/)
    assert.equal(findStage(stages, 'c', 2), undefined)
  })

  it('cannot refer to its current stage or a later one', () => {
    const plan = (text: string): (string | undefined)[] =>
      neededStages(parseDockerfile(text).stages, { baseOf: ({ base }) => base, isReplaced: () => false }).map(
        ({ name }) => name,
      )
    assert.throws(
      () => plan('FROM x AS a\n\nCOPY --from=A /f /f\n'),
      /invalid from flag value A: refers to current build stage \(circular dependency detected on stage: a\) \(Dockerfile line 3\)/,
    )
    assert.throws(
      () => plan('FROM x\nCOPY --from=0 /f /f\n'),
      /invalid from flag value 0: refers to current build stage/,
    )
    assert.throws(() => plan('FROM x\nRUN --mount=from=0,target=/x true\n'), /refers to current build stage/)
    assert.throws(
      () => plan('FROM x AS a\nCOPY --from=b /f /f\nFROM a AS b\n'),
      /cannot copy from stage "b", it needs to be defined before current stage "a" \(Dockerfile line 2\)/,
    )
    assert.throws(() => plan('FROM x\nCOPY --from=7 /f /f\n'), /invalid stage index 7/)
    // BuildKit allows a name twice, and an image with the name of its own stage.
    assert.deepEqual(plan('FROM x AS a\nFROM y AS a\nFROM a AS b\nCOPY --from=nginx /f /f\n'), ['a', 'b'])
    assert.deepEqual(plan('FROM alpine AS alpine\nRUN true\n'), ['alpine'])
  })

  it('may have flags in every form that BuildKit reads', () => {
    const { stages } = parseDockerfile(
      [
        'FROM a',
        'COPY --link --parents=FALSE --chown="a b" --exclude=x --exclude=y c d',
        'RUN --mount=type=cache,target=/a\\ b --device=x.com/y=z,required -- --c',
        "RUN --mount='type=bind' d --mount=e",
      ].join('\n'),
    )
    const [copy, run, last] = stages[0]?.instructions ?? []
    assert.deepEqual(
      [...(copy?.flags ?? [])],
      [
        ['link', 'true'],
        ['parents', 'false'],
        ['chown', 'a b'],
      ],
    )
    assert.deepEqual([copy?.excludes, copy?.text], [['x', 'y'], 'c d'])
    assert.deepEqual(
      [run?.mounts, run?.devices, run?.text],
      [['type=cache,target=/a b'], ['x.com/y=z,required'], '--c'],
    )
    assert.deepEqual([last?.mounts, last?.text], [['type=bind'], 'd --mount=e'])
  })

  it('has triggers that are parsed like instructions', () => {
    const trigger = parseTrigger('COPY --chown=1 a /b')
    assert.deepEqual([trigger.keyword, trigger.text, trigger.flags.get('chown')], ['COPY', 'a /b', '1'])
  })
})
