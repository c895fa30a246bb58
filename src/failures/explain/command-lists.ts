import type { Command, CommandLog } from '../../simulator/node/event-describer.ts'
import type { DescribedCall } from './described-calls.ts'
import { formatRepetitions } from './folding/folding.ts'
import type { Selection } from './summary/selection.ts'

/** The commands that a database ran, one per line. */
export interface CommandList {
  readonly node: string
  /** The versions of the server and of Node.js. */
  readonly version: string
  readonly lines: readonly string[]
  /** Those of `lines` that are most likely to matter. */
  readonly briefLines: readonly string[]
}

const noticesMax = 4

/**
 * Selects the commands behind the summary's rows, each series once. A write whose reply did not
 * arrive is never left out.
 */
export function listCommands(
  { node, version, commands }: CommandLog,
  { rows, omitted }: Selection,
  calls: readonly DescribedCall[],
): CommandList {
  const sources = new Map(calls.flatMap((call) => call.commands.map((it) => [it, call.source])))
  const format = (command: Command) =>
    sources.get(command) ? `${command.line} (${sources.get(command)})` : command.line
  const hitWrites = omitted.filter(
    ({ isFault, call }) => isFault && call?.commands.some(({ isWrite }) => isWrite),
  )
  const remarks = new Map<Command, string>()
  for (const row of [...rows, ...hitWrites]) {
    const count = formatRepetitions(row)
    for (const command of row.call?.commands ?? []) remarks.set(command, count ? ` ${count}` : '')
  }
  for (const notice of commands.filter(({ offset }) => offset === null).slice(-noticesMax))
    remarks.set(notice, '')
  return {
    node,
    version,
    lines: commands.map(format),
    briefLines: commands.flatMap((command) =>
      remarks.has(command) ? format(command) + remarks.get(command) : [],
    ),
  }
}
