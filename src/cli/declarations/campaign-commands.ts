import type { Command } from 'commander'
import { usualCorpus } from '../../corpus/project.ts'
import type { LedgerCommandOptions } from '../commands/campaign-log-command.ts'
import type { MergeCommandOptions } from '../commands/merge-command.ts'
import type { RunCommandOptions } from '../commands/run/run-options.ts'
import type { SweepCommandOptions } from '../commands/sweep-command.ts'
import type { UiCommandOptions } from '../commands/ui-command.ts'
import type { WorkerCommandOptions } from '../commands/worker-command.ts'
import { parseOptionalJobs } from '../options/jobs.ts'
import { seedsAskedFor } from '../options/seeds.ts'
import { collected, ending, stall } from './shared-options.ts'

/** Adds the commands that run scenarios over many seeds. */
export function addRunning(program: Command): void {
  program
    .command('run')
    .description('run scenarios over many seeds, and say what held and what broke')
    .argument('[scenarios...]', 'files, folders, or names under scenarios/; all of these by default')
    .option('--seeds <count or A..B>', 'how many seeds, or which', '100')
    .option('--seed <seed>', 'only this seed')
    .option(
      '--strategy <name>',
      'adversary: after the seeds, one plays against the system; random: seeds alone',
      'adversary',
    )
    .option('--until-quiet [percentage]', 'stop once a further seed reaches something new that rarely (1%)')
    .option('--jobs <threads>', 'worker threads; one for each core by default')
    .option('--until <time>', 'end each run early, such as 500ms or 10s')
    .option('--json', 'one JSON object a line on standard output')
    .option('--check-determinism', 'run every seed twice, and name the first event that differs')
    .option('--strict', 'exit 2 when a fault never struck or a property was never put at risk')
    .option('--report <file>', 'write one run as a page: the first failing seed, or else the first')
    .option('--export <file>', 'write that run to a .jsonl, .log, .json, .mmd, .edn or .svg file')
    .option('--format <format>', 'jsonl, shiviz, chrome, mermaid, edn or svg, whatever the name of the file')
    .option(...stall)
    .option(
      '--corpus <folder>',
      'where failures are saved, and replayed from before anything else',
      usualCorpus(),
    )
    .option('--no-corpus', 'replay no saved failures, and save none')
    .option(
      '--shard <index/count>',
      'run only this part of the seeds, such as 3/16, and write it down for merge',
    )
    .option('--part <file>', 'with --shard: where to write; part-<index>.jsonl by default')
    .option('--queue <url>', 'have the workers of this Redis run the seeds, such as redis://queue:6379')
    .option('--wait <time>', 'with --queue: give up after so long without any worker', '5m')
    .option('--budget <time>', 'with --queue: how long a worker shrinks a failure; 0s for not at all', '30s')
    .option('--for <time>', 'go on with new seeds for so long, such as 8h; --report then draws the ledger')
    .option(
      '--ledger <file>',
      "with --for: where to note what was tried; the project's ledger.jsonl by default",
    )
    .action(
      ending(async (given: string[], options: RunCommandOptions, command: Command) =>
        (await import('../commands/run/run-command.ts')).runCommand(
          given,
          options,
          (name) => command.getOptionValueSource(name) === 'cli',
        ),
      ),
    )

  program
    .command('merge')
    .description('put together what the shards of a run wrote, and report as one machine would')
    .argument('<parts...>', 'the files of all shards, or folders with them')
    .option('--json', 'one JSON object a line on standard output')
    .option('--strict', 'as for run')
    .option('--report <file>', 'as for run')
    .option('--export <file>', 'as for run')
    .option('--format <format>', 'as for run')
    .option(
      '--jobs <threads>',
      'worker threads, for games that no shard could play; one for each core by default',
    )
    .option(...stall)
    .option('--corpus <folder>', 'where failures are saved, and replayed from', usualCorpus())
    .option('--no-corpus', 'replay no saved failures, and save none')
    .action(
      ending(async (given: string[], options: MergeCommandOptions) =>
        (await import('../commands/merge-command.ts')).mergeCommand(given, options),
      ),
    )

  program
    .command('worker')
    .description('run seeds and shrink failures for every run --queue on a Redis, until stopped')
    .argument('<url>', 'such as redis://queue:6379')
    .argument(
      '[scenarios...]',
      "the files or folders that it may run; scenarios/ and lightcone's own by default",
    )
    .option('--jobs <threads>', 'worker threads; one for each core by default')
    .option('--idle <time>', 'end after so long without a run to work for')
    .action(
      ending(async (url: string, given: string[], options: WorkerCommandOptions) =>
        (await import('../commands/worker-command.ts')).workerCommand(url, given, options),
      ),
    )

  program
    .command('ledger')
    .description('say what run --for has tried, and what is new since yesterday')
    .argument('[file]', "the project's ledger.jsonl by default")
    .option('--since <time>', 'what runs found that began so long ago or later is new', '24h')
    .option('--report <file>', 'draw failures, coverage and speed over time as a page')
    .option('--json', 'one JSON object a line for each scenario')
    .action(
      ending(async (file: string | undefined, options: LedgerCommandOptions) =>
        (await import('../commands/campaign-log-command.ts')).ledgerCommand(file, options),
      ),
    )

  program
    .command('sweep')
    .description('run a scenario with other values of its parameters, and draw what it measures')
    .argument('<scenario>', 'a file, or a name under scenarios/')
    .option(
      '--vary <parameter=values>',
      'such as servers=1..20, load=0.1..0.9:0.2 or policy=random,two; the first is drawn from left to right, others as curves',
      collected,
      [],
    )
    .option('--seeds <count or A..B>', 'how many seeds, or which, for each value', '10')
    .option('--measure <name>', 'which measures to show; all by default (repeatable)', collected, [])
    .option('--figure <name>', 'what of them to draw: mean, median, p90, p99 or all', 'all')
    .option('--export <file>', 'write the curves to an .svg file')
    .option('--report <file>', 'write curves and figures as a page')
    .option('--json', 'one JSON object a line for each combination of values')
    .option('--jobs <threads>', 'worker threads; one for each core by default')
    .option(...stall)
    .action(
      ending(async (name: string, options: SweepCommandOptions) => {
        const { RunWorkers } = await import('../../runner/campaign/seed-pool.ts')
        const seeds = seedsAskedFor(options)
        const workers = new RunWorkers(parseOptionalJobs(options.jobs), seeds)
        try {
          return await (await import('../commands/sweep-command.ts')).sweepCommand(
            name,
            options,
            seeds,
            workers,
          )
        } finally {
          await workers.end()
        }
      }),
    )

  program
    .command('ui')
    .description('show a scenario as a page that follows while you write it')
    .argument('<scenario>', 'a file, or a name under scenarios/')
    .option('--seeds <count or A..B>', 'among which seeds to look for one that fails', '100')
    .option('--seed <seed>', 'only this seed')
    .option('--port <port>', 'where the page is to be had on this machine; a free one by default')
    .option('--no-open', 'do not open the page in a browser')
    .option(...stall)
    .action(
      ending(async (name: string, options: UiCommandOptions) =>
        (await import('../commands/ui-command.ts')).uiCommand(name, options),
      ),
    )
}
