import type { Command } from 'commander'
import { usualCorpus } from '../../corpus/project.ts'
import type { CheckHistoryCommandOptions } from '../commands/check-history-command.ts'
import type { CorpusCommandOptions, PruneOptions } from '../commands/corpus-command.ts'
import type { ListCommandOptions } from '../commands/list-command.ts'
import { ending, stall } from './shared-options.ts'

/** Adds the commands for what is there already: scenarios, saved failures, histories. */
export function addRecords(program: Command): void {
  program
    .command('list')
    .description('list the scenarios, or the planted bugs')
    .argument('[scenarios...]')
    .option('--bugs', 'the planted bugs of the protocols instead')
    .option('--json', 'one JSON object a line')
    .action(
      ending(async (given: string[], options: ListCommandOptions) =>
        (await import('../commands/list-command.ts')).listCommand(given, options),
      ),
    )

  const corpus = program.command('corpus').description('the failures that are saved')

  corpus
    .command('list')
    .description('list the saved failures, and what comes of each now')
    .option('--corpus <folder>', 'where they stand', usualCorpus())
    .option(...stall)
    .option('--json', 'one JSON object a line')
    .action(
      ending(async (options: CorpusCommandOptions) =>
        (await import('../commands/corpus-command.ts')).corpusListCommand(options),
      ),
    )

  corpus
    .command('prune')
    .description('remove what can not be replayed any more, and what is saved twice')
    .option('--passing', 'also those whose property holds now')
    .option('--dry-run', 'only say what would be removed')
    .option('--corpus <folder>', 'where they stand', usualCorpus())
    .option(...stall)
    .action(
      ending(async (options: PruneOptions) =>
        (await import('../commands/corpus-command.ts')).corpusPruneCommand(options),
      ),
    )

  program
    .command('check-history')
    .description('judge a history that another tool recorded (EDN, JSON, NDJSON, log lines)')
    .argument('<file>', 'or - for standard input')
    .option(
      '--model <name>',
      'what the operations are on: register, cas-register, list-append, rw-register, bank, kafka, zookeeper, …',
    )
    .option('--initial <value>', 'the value before the first write: nil, or JSON')
    .option(
      '--failures <meaning>',
      'what a failed operation says of the state: ignored or observed',
      'ignored',
    )
    .option('--consistency <level>', 'such as serializable; strict-serializable by default')
    .option(
      '--assume <what>',
      'of each rw-register: writes-follow-reads, sequential-keys, linearizable-keys, or several with commas; of a bank: negative-balances; of kafka: drained, or anomalies that may be',
    )
    .option('--format <format>', 'edn, json or log; by default what the file looks like')
    .option('--keys <kind>', 'independent ([key, value]) or single; by default what the file looks like')
    .option('--order <by>', 'file or time: which order of events counts if timestamps go backwards')
    .option('--budget <time>', 'how long to read, and to look for an answer', '30s')
    .option('--json', 'one JSON object on standard output')
    .action(
      ending(async (file: string, options: CheckHistoryCommandOptions) =>
        (await import('../commands/check-history-command.ts')).checkHistoryCommand(file, options),
      ),
    )
}
