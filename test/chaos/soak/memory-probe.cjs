// Loaded by `--require`. At SIGUSR2 it collects garbage, and writes the bytes in use into the file that HEAP_PROBE names.
const { writeFileSync } = require('node:fs')
const { getHeapSpaceStatistics, setFlagsFromString } = require('node:v8')
const { runInNewContext } = require('node:vm')

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc')

process.on('SIGUSR2', () => {
  collectGarbage()
  const bytes = { data: 0, code: 0, buffers: process.memoryUsage().arrayBuffers }
  for (const space of getHeapSpaceStatistics())
    bytes[/code|trusted/.test(space.space_name) ? 'code' : 'data'] += space.space_used_size
  writeFileSync(process.env.HEAP_PROBE, JSON.stringify(bytes))
})
