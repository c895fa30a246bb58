import type { Command } from 'commander'
import { defaultCorpusFolder } from '../../../platform/corpus/project.ts'
import type { RunCommandOptions } from '../commands/run/run-options.ts'
import { addRunFlags, validateRunFlags } from './run-flags.ts'
import { collectValues, lazyAction, STALL_OPTION, withExitCode } from './shared-options.ts'

/** Registers the commands that run scenarios over many seeds. */
export function addRunCommands(program: Command): void {
  addRunFlags(program.command('run'))
    .description('run scenarios over many seeds and report violated properties')
    .argument('[scenarios...]', 'files, folders, or names under scenarios/ (default: all)')
    .action(
      withExitCode(async (args: string[], options: RunCommandOptions, command: Command) => {
        validateRunFlags(command)
        const hasSeeds =
          options.seed !== undefined || command.getOptionValueSource('seeds') === 'cli'
        return (await import('../commands/run/run-command.ts')).runCommand(args, options, hasSeeds)
      }),
    )

  program
    .command('merge')
    .description('combine the results of all shards into one report')
    .argument('<parts...>', 'the result files of all shards, or folders that contain them')
    .option('--json', 'print one JSON object per line')
    .option('--verbose', 'as for run')
    .option('--reporter <name>', 'as for run', collectValues)
    .option('--output-file <file>', 'as for run')
    .option('--strict', 'as for run')
    .option('--report <file>', 'as for run')
    .option('--export <file>', 'as for run')
    .option('--format <format>', 'as for run')
    .option(
      '--jobs <threads>',
      'worker threads for the remaining guided runs (default: one per core)',
    )
    .option(...STALL_OPTION)
    .option('--corpus <folder>', 'folder of saved failures', defaultCorpusFolder())
    .option('--no-corpus', 'do not replay or save failures')
    .action(lazyAction(() => import('../commands/merge-command.ts'), 'mergeCommand'))

  program
    .command('worker')
    .description('run seeds and shrink failures from a Redis queue (see run --queue)')
    .argument('<url>', 'such as redis://queue:6379')
    .argument(
      '[scenarios...]',
      'files or folders that it may run (default: scenarios/ and the built-in scenarios)',
    )
    .option('--jobs <threads>', 'worker threads (default: one per core)')
    .option('--idle <time>', 'exit after being idle for this long')
    .action(lazyAction(() => import('../commands/worker-command.ts'), 'workerCommand'))

  program
    .command('ledger')
    .description('summarize the campaign log of run --for, including new failures')
    .argument('[file]', "the campaign log (default: the project's ledger.jsonl)")
    .option('--since <time>', 'count runs that started within this period as recent', '24h')
    .option('--report <file>', 'write an HTML report of failures, coverage and speed over time')
    .option('--json', 'print one JSON object per scenario')
    .action(lazyAction(() => import('../commands/campaign-log-command.ts'), 'ledgerCommand'))

  program
    .command('sweep')
    .description('run a scenario across parameter values and chart its metrics')
    .argument('<scenario>', 'a file, or a name under scenarios/')
    .option(
      '--vary <parameter=values>',
      'such as servers=1..20, load=0.1..0.9:0.2 or policy=random,two; the first is the x axis, the others select curves',
      collectValues,
      [],
    )
    .option('--seeds <count or A..B>', 'number or range of seeds for each value', '10')
    .option('--measure <name>', 'a metric to show (repeatable; all if omitted)', collectValues, [])
    .option('--figure <name>', 'the statistic to plot: mean, median, p90, p99 or all', 'all')
    .option('--export <file>', 'write the charts to an .svg file')
    .option('--report <file>', 'write the charts and tables as an HTML report')
    .option('--json', 'print one JSON object per combination of values')
    .option('--jobs <threads>', 'worker threads (default: one per core)')
    .option(...STALL_OPTION)
    .action(lazyAction(() => import('../commands/sweep-command.ts'), 'sweepCommand'))

  program
    .command('ui')
    .description('repeat run on every save, and show the result in the trace viewer')
    .argument('<scenario>', 'a file, or a name under scenarios/')
    .option('--seeds <count or A..B>', 'as for run')
    .option('--seed <seed>', 'run only this seed')
    .option('--port <port>', 'local port to serve on (default: any free port)')
    .option('--no-open', 'do not open a browser')
    .option(...STALL_OPTION)
    .addOption(program.createOption('--round').hideHelp())
    .action(lazyAction(() => import('../commands/ui/ui-command.ts'), 'uiCommand'))
}
