/** The advice that no test can run, as `FILE: COMMAND`, with the reason. The command is written as for `followAdvice`. */
export const adviceNotRun: Readonly<Record<string, string>> = {}
