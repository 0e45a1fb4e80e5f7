import { strict as assert } from 'node:assert'
import { findCollision, hostRoutes, summarizeRoutes } from '#engine/network/host-routes.js'
import { containsPrefix, parseSubnet } from '#model/networks/subnet.js'

const links = [{ index: 1, name: 'wg0' }]
const routesTo = (destinations: readonly string[], type = 1) =>
  hostRoutes(
    {
      links,
      routes: destinations.map((destination) => ({
        family: destination.includes(':') ? 6 : 4,
        destination,
        index: 1,
        table: 52,
        type,
      })),
    },
    new Set(),
  )
const many = (count: number, make: (high: number, low: number) => string): string[] =>
  Array.from({ length: count }, (_, i) => make(i >> 8, i & 255))

describe("a host's routes", () => {
  it('are reported without repetitions, routes to everywhere, and those into its own subnets', () => {
    const routes = routesTo([
      '0.0.0.0/1',
      '::/1',
      '10.0.1.0/24',
      '10.0.1.0/24',
      '10.0.0.0/8',
      '192.0.2.7/32',
      'fd00::/48',
    ])
    assert.deepEqual(summarizeRoutes(routes, ['192.0.2.0/24'], 10), ['10.0.0.0/8', '10.0.1.0/24', 'fd00::/48'])
  })

  it("keep an office among the routes of the internet and of a VPN's peers", () => {
    const others = [...many(20_000, (a, b) => `8.${a}.${b}.0/24`), ...many(500, (a, b) => `100.64.${a}.${b}/32`)]
    assert.deepEqual(summarizeRoutes(routesTo([...others, '10.0.1.0/24']), [], 128), ['10.0.1.0/24'])
    assert.deepEqual(summarizeRoutes(routesTo([...others.slice(-500), '10.0.1.0/24']), [], 128), ['10.0.1.0/24'])
  })

  it('are widened until they fit, and stay covered', () => {
    const destinations = many(1_000, (a, b) => `10.${a}.${b}.0/24`)
    const summary = summarizeRoutes(routesTo(destinations), [], 128).map(parseSubnet)
    assert.equal(summary.length, 63)
    assert(destinations.every((one) => summary.some((wider) => containsPrefix(wider, parseSubnet(one)))))
  })

  it('collide with a subnet, unless they discard packets or cover a whole private range', () => {
    const collides = (destination: string, type?: number): boolean =>
      findCollision(routesTo([destination], type), '10.0.1.0/24') !== undefined
    assert.deepEqual(
      ['10.0.1.7/32', '10.0.0.0/16', '10.0.2.0/24', '10.0.0.0/8'].map((one) => collides(one)),
      [true, true, false, false],
    )
    assert.equal(collides('10.0.1.0/24', 6), false)
  })
})
