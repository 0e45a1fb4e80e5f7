import { defineRow } from './life/row.js'

describe('the life of a Django shop whose owner makes mistakes', function () {
  defineRow(this, 'ordinary', { shortRow: ['undo-dropped-column', 'undo-major-version', 'undo-removal', 'fork'] })
})
