import type { ExitCode } from '../exit-codes.ts'

/** Commander passes a command its arguments and options, which are untyped. */
type Action = (...args: never[]) => Promise<ExitCode>

/**
 * Wraps a command so that its result becomes the process exit code. Commands import their code
 * lazily, so that `--help` does not load the engine.
 */
export function withExitCode(command: Action): (...args: unknown[]) => Promise<void> {
  return async (...args: unknown[]) => {
    process.exitCode = await command(...(args as never[]))
  }
}

/** Commander reducer for repeatable options. */
export function collectValues(value: string, previous: readonly string[] = []): string[] {
  return [...previous, value]
}

/** The watchdog option shared by all commands that run handlers. */
export const STALL_OPTION = [
  '--stall <time>',
  'watchdog timeout for a handler that does not return',
  '10s',
] as const

export const PARAM_OPTION = [
  '--param <name=value>',
  'set a parameter of the scenario (repeatable)',
  collectValues,
] as const

/** An action whose module is loaded only when it runs, so that the other commands start sooner. */
export function lazyAction<Name extends string>(
  load: () => Promise<Record<NoInfer<Name>, Action>>,
  name: Name,
): (...args: unknown[]) => Promise<void> {
  return withExitCode(async (...args) => (await load())[name](...args))
}

export const EXPORT_FORMAT_OPTION = [
  '--format <format>',
  'diagram, mermaid, jsonl, shiviz, chrome, edn or svg for metrics (default: from the file extension)',
] as const
