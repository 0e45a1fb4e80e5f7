import { defineRow } from './life/row.js'

/** The swarm is on a VPN with an MTU of 1280. Visitors come to a rented host, and the second one is at home, behind NAT. */
describe('the life of a Django shop on a VPN', function () {
  defineRow(this, 'vpn', {
    // The drain adds the second host.
    shortRow: ['private-ports', 'drain', 'large-files', 'shop-update', 'power-cut', 'vpn-outage'],
  })
})
