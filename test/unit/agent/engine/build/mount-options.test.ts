import { strict as assert } from 'node:assert'
import { mountSource, parseRunMount } from '#engine/build/dockerfile/mount-options.js'

describe('RUN --mount', () => {
  const parse = (text: string) => parseRunMount(text, (value) => value.replace('$V', 'v'), '/work')

  it('is read with the defaults of its type', () => {
    const cache = parse('type=cache,target=cache/$V,sharing=locked,mode=0700,uid=5')
    assert.deepEqual(
      [cache.target, cache.id, cache.sharing, cache.mode, cache.uid, cache.readOnly],
      ['/work/cache/v', '/work/cache/v', 'locked', 0o700, 5, false],
    )
    assert.deepEqual(
      [
        parse('target=/x').type,
        parse('target=/x').readOnly,
        parse('target=/x,rw').readOnly,
        parse('dst=/x,readwrite=false').readOnly,
      ],
      ['bind', true, false, true],
    )
    assert.equal(parse('from=binaries').target, '/work')
    assert.deepEqual(
      [parse('type=secret,id=a').target, parse('type=secret,target=/a/b').id, parse('type=secret,id=a,env=A').target],
      ['/run/secrets/a', 'b', ''],
    )
    assert.deepEqual(
      [parse('type=ssh').id, parse('type=tmpfs,target=/t,size=2m').sizeBytes],
      ['default', 2 * 1024 ** 2],
    )
    assert.deepEqual(['from=a,target=/x', 'type=bind,"from=b"', 'type=cache,target=/from=c'].map(mountSource), [
      'a',
      'b',
      undefined,
    ])
  })

  for (const [text, pattern] of [
    ['type=other,target=/x', /unsupported mount type "other"/],
    ['type=cache', /target mount point is required/],
    ['type=bind,target=/', /invalid mount target "\/"/],
    ['type=tmpfs,target=/x,id=y', /unexpected key 'id' for mount type 'tmpfs'/],
    ['type=cache,target=/x,sharing=some', /unsupported sharing value "some"/],
    ['type=cache,target=/x,mode=999', /invalid value '999' for mode/],
    ['type=cache,target', /must be a key=value pair/],
    ['type=secret,required=perhaps,id=x', /invalid value for required/],
    ['type=secret', /require an id/],
    ['type=tmpfs,target=/x,size=much', /invalid value 'much' for size/],
    ['type=secret,id=a,env=1x', /the name of a variable expected/],
    ['nonsense=1,target=/x', /unexpected key 'nonsense'/],
  ] as const) {
    it(`refuses ${text}`, () => assert.throws(() => parse(text), pattern))
  }
})
