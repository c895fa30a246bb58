import type { Command } from 'commander'
import { version } from '../../../platform/version.ts'
import { addRunCommands } from './campaign-commands.ts'
import { addDebugCommands } from './debugging-commands.ts'
import { arrangeHelp } from './help.ts'
import { addLearningCommands } from './learning-commands.ts'
import { addInspectionCommands } from './record-commands.ts'

/** Declares all commands, with their options and help, on an empty commander program. */
export function declareProgram(program: Command): Command {
  program
    .name('lightcone')
    .description(
      'Deterministic simulation testing for distributed systems: virtual time, injected faults, and seeds that replay exactly.',
    )
    .version(version, undefined, 'print the version')
    .helpOption(undefined, 'print this help')
    .helpCommand('help [command]', 'print the options and examples of a command')
    .exitOverride()
    .showSuggestionAfterError()
  addLearningCommands(program)
  addRunCommands(program)
  addDebugCommands(program)
  addInspectionCommands(program)
  arrangeHelp(program)
  return program
}
