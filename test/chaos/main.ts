/** `npm run chaos` has two runs, each with its own flags. See `docs/contributing.md`. */
await (process.argv.includes('--soak') ? import('./soak/main.js') : import('./managers.js'))
