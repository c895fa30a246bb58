import { Console } from 'node:console'
import { commandFilter } from '../../../platform/credentials/credential-filter.ts'
import { hiddenValuesNote } from '../../../simulator/trace/credentials.ts'

/** For text that a program reads. User code gets another console; see {@link redirectUserConsole}. */
export const unfilteredConsole = new Console(process.stdout, process.stderr)

let hasNamedSwitch = false

/** A command says only once how to see the values that it hides. */
function hide(text: string): string {
  if (hasNamedSwitch) return commandFilter.hide(text).replaceAll(`\n\n${hiddenValuesNote}`, '')
  const hidden = commandFilter.hideInReport(text)
  hasNamedSwitch = hidden.includes(hiddenValuesNote)
  return hidden
}

/** The console for all that a command tells people. It hides credentials. */
export const console = {
  log: (text: string): void => unfilteredConsole.log(hide(text)),
  error: (text: string): void => unfilteredConsole.error(hide(text)),
}

/** Writes a value to standard output as one line of JSON. */
export function writeJsonLine(value: unknown): void {
  process.stdout.write(`${JSON.stringify(value)}\n`)
}
