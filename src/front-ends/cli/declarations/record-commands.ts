import type { Command } from 'commander'
import { defaultCorpusFolder } from '../../../platform/corpus/project.ts'
import { lazyAction, STALL_OPTION } from './shared-options.ts'

/** Registers the commands that inspect scenarios, saved failures and external histories. */
export function addInspectionCommands(program: Command): void {
  program
    .command('list')
    .description('list the scenarios, or the planted bugs')
    .argument('[scenarios...]')
    .option('--bugs', 'list the bugs planted in the built-in protocols and systems')
    .option('--json', 'print one JSON object per line')
    .action(lazyAction(() => import('../commands/list-command.ts'), 'listCommand'))

  const corpus = program.command('corpus').description('manage saved failures')

  corpus
    .command('list')
    .description('replay the saved failures and list their outcomes')
    .option('--corpus <folder>', 'folder of saved failures', defaultCorpusFolder())
    .option(...STALL_OPTION)
    .option('--json', 'print one JSON object per line')
    .action(lazyAction(() => import('../commands/corpus-command.ts'), 'corpusListCommand'))

  corpus
    .command('prune')
    .description('remove the failures that are saved twice')
    .option('--passing', 'also remove those that violate nothing now')
    .option('--dry-run', 'only print what would be removed')
    .option('--corpus <folder>', 'folder of saved failures', defaultCorpusFolder())
    .option(...STALL_OPTION)
    .action(lazyAction(() => import('../commands/corpus-command.ts'), 'corpusPruneCommand'))

  program
    .command('check-history')
    .description('check a history recorded by another tool (EDN, JSON, NDJSON, log lines)')
    .argument('<file>', 'or - for standard input')
    .option(
      '--model <name>',
      'the model to check against: register, cas-register, list-append, rw-register, bank, kafka, zookeeper, …',
    )
    .option('--initial <value>', 'the value before the first write: nil, or JSON')
    .option(
      '--failures <meaning>',
      'whether a failed operation reveals the state: ignored or observed',
      'ignored',
    )
    .option(
      '--consistency <level>',
      'isolation level, such as serializable (default: strict-serializable)',
    )
    .option(
      '--assume <what>',
      'comma-separated assumptions. rw-register: writes-follow-reads, sequential-keys, linearizable-keys; bank: negative-balances; kafka: drained, or anomalies to allow',
    )
    .option('--format <format>', 'edn, json or log (default: detected)')
    .option('--keys <kind>', 'independent ([key, value]) or single (default: detected)')
    .option('--order <by>', 'file or time: which order of events counts if timestamps go backwards')
    .option('--budget <time>', 'time limit for reading and checking', '30s')
    .option('--json', 'print the result as JSON')
    .action(lazyAction(() => import('../commands/check-history-command.ts'), 'checkHistoryCommand'))
}
