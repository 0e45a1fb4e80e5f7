import { defineRow } from './life/row.js'

describe('the life of a Django shop on hosts with IPv6 alone', function () {
  defineRow(this, 'ipv6', {
    shortRow: [
      'second-host',
      'private-ports',
      'drain',
      'large-files',
      'firewall-reload',
      'maintenance',
      'shop-update',
      'power-cut',
    ],
  })
})
