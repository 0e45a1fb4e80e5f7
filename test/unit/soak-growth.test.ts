import { strict as assert } from 'node:assert'
import { judgeGrowth } from '../chaos/soak/growth.js'

const sample = (valueAt: (n: number) => number): number[] => Array.from({ length: 90 }, (_, n) => valueAt(n))
const grows = (valueAt: (n: number) => number): boolean => judgeGrowth(sample(valueAt), { tolerance: 10 }).grows

describe('the verdict of the long run', () => {
  it('finds a steady leak, and gives the floor of each third after the warm-up', () => {
    const values = sample((n) => n)
    assert.deepEqual(judgeGrowth(values, { tolerance: 10 }), { early: 22, middle: 44, end: 67, grows: true })
  })

  it('finds a leak below large peaks, and one that begins late', () => {
    assert.ok(grows((n) => n / 2 + (n % 6) * 100))
    assert.ok(grows((n) => Math.max(0, n - 50)))
  })

  it('accepts a warm-up, a sawtooth, a single step and a rise within the tolerance', () => {
    assert.ok(!grows((n) => Math.min(n, 40) * 100))
    assert.ok(!grows((n) => (n % 20) * 100))
    assert.ok(!grows((n) => (n < 30 ? 0 : 100)))
    assert.ok(!grows((n) => n / 5))
  })

  it('judges a measure with a bound by its highest value', () => {
    const values = sample((n) => n)
    assert.equal(judgeGrowth(values, { tolerance: 0, max: 89 }).grows, false)
    assert.equal(judgeGrowth(values, { tolerance: 100, max: 88 }).grows, true)
  })

  it('refuses too few samples', () => {
    assert.throws(() => judgeGrowth([1, 2, 3], { tolerance: 0 }), /too few/)
  })
})
