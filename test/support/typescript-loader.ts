const loaderUrl = new URL('../runner/loader.mjs', import.meta.url).href

/** The flag with which Node.js runs our TypeScript. */
export const loadTypeScript = `--import=${loaderUrl}`

/** A thread needs its own loader. This is the text of a script that has one, and runs the program. */
export const threadScriptOf = (program: string): string =>
  `import(${JSON.stringify(loaderUrl)}).then(() => import(${JSON.stringify(program)}))`
