/** `npm run chaos` has two runs, each with its own flags. See `docs/internals/testing.md`. */
await (process.argv.includes('--soak') ? import('./soak/main.js') : import('./managers.js'))
