import { defineRow } from './life/row.js'

/** libfaketime moves the daemons' clocks, and the visitor checks the site's certificate by the same date. */
describe('the life of a Django shop on a swarm that gets old', function () {
  defineRow(this, 'ordinary', {
    // The drain moves the database to the worker, which has to come back as itself for the site to work.
    shortRow: ['drain', 'thirteen-months', 'off-60-days', 'off-400-days', 'shop-update'],
  })
})
