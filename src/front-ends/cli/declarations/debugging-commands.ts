import type { Command } from 'commander'
import { defaultCorpusFolder } from '../../../platform/corpus/project.ts'
import { orderNames } from '../../../search/verify/order/order-names.ts'
import { DEFAULT_REDUCTIONS, OPT_IN_REDUCTIONS } from '../options/reductions.ts'
import {
  collectValues,
  EXPORT_FORMAT_OPTION,
  lazyAction,
  PARAM_OPTION,
  STALL_OPTION,
} from './shared-options.ts'

const STEP_OPTION = [
  '--step <number>',
  "stop a debugger at this step of the failure's report",
] as const

/** Registers the commands that analyse one failure, scenario or protocol. */
export function addDebugCommands(program: Command): void {
  program
    .command('replay')
    .description('replay a seed, a saved failure or a plan, and print its events')
    .argument('<scenario, token or file>', 'a scenario with --seed, a saved failure or a plan')
    .argument(
      '[scenarios...]',
      'where to find the scenario of a failure or plan (default: look it up by name)',
    )
    .option('--seed <seed>', 'the seed to replay')
    .option(...PARAM_OPTION)
    .option(
      '--until <moment>',
      'stop at 412ms, at event "#120" or at "n2 crashes", and show the nodes',
    )
    .option(
      '--without <part>',
      'remove fault#2, operation#3, pin#1 or a node (repeatable)',
      collectValues,
      [],
    )
    .option(
      '--inject <fault>',
      'add a fault such as "crash n1", as text or JSON (repeatable)',
      collectValues,
      [],
    )
    .option('--at <time>', 'time of the injected fault', collectValues, [])
    .option(
      '--expect-pass',
      'for git bisect: exit 0 if the run passes, 1 if it fails, 125 if undecided',
    )
    .option(...STEP_OPTION)
    .option('--export <file>', 'write the run to a .jsonl, .log, .json, .mmd, .edn or .svg file')
    .option(...EXPORT_FORMAT_OPTION)
    .option('--report <file>', 'write the run as an HTML report')
    .option(...STALL_OPTION)
    .action(lazyAction(() => import('../commands/replay-command.ts'), 'replayCommand'))

  program
    .command('explain')
    .description('shrink a failure to a minimal counterexample and explain it')
    .argument('<scenario, token or file>', 'a scenario with --seed, a saved failure or a plan')
    .argument(
      '[scenarios...]',
      'where to find the scenario of a failure or plan (default: look it up by name)',
    )
    .option('--seed <seed>', 'the failing seed')
    .option(...PARAM_OPTION)
    .option('--property <name>', 'the violated property to explain (default: the first)')
    .option(
      '--also <seeds>',
      'other failing seeds, such as 12,40; the smallest counterexample is explained',
    )
    .option('--alone', 'explain this failure even if another seed seems smaller', false)
    .option(
      '--budget <time>',
      'time limit for shrinking and analysis (default: a fixed amount of work)',
    )
    .option(...STEP_OPTION)
    .option('--full', 'also print the whole causal trace and script', false)
    .option(
      '--export <file>',
      'write the shrunk run to a file, such as an .svg diagram of its steps',
    )
    .option(...EXPORT_FORMAT_OPTION)
    .option('--report <file>', 'write the shrunk run as an HTML report')
    .option(...STALL_OPTION)
    .option('--corpus <folder>', 'where the shrunk failure is saved', defaultCorpusFolder())
    .option('--no-corpus', 'do not save the failure')
    .action(lazyAction(() => import('../commands/explain-command.ts'), 'explainCommand'))

  program
    .command('verify')
    .description('model-check scenarios within their bounds')
    .argument(
      '[scenarios...]',
      'files, folders, or names under scenarios/ (default: all that have bounds)',
    )
    .option('--seed <seed>', 'seed for generating client operations (default: 1)')
    .option(...PARAM_OPTION)
    .option('--order <name>', `search order: ${orderNames.join(', ')}`, 'breadth')
    .option(
      '--walks <count>',
      'number of walks for --order random (default: 1000, or as many as --time allows)',
    )
    .option(
      '--jobs <threads>',
      'threads for a breadth-first search (default: one per core, for long searches)',
    )
    .option(
      '--without <reduction>',
      `disable a state-space reduction: ${DEFAULT_REDUCTIONS.join(', ')} (repeatable)`,
      collectValues,
      [],
    )
    .option(
      '--with <reduction>',
      `enable a state-space reduction: ${OPT_IN_REDUCTIONS.join(', ')} (partial-order reduction with sleep sets)`,
      collectValues,
      [],
    )
    .option('--depth <steps>', 'maximum search depth (default for random walks: 1000)')
    .option(
      '--states <count>',
      'stop after this many states (breadth-first search finishes its current depth)',
    )
    .option('--memory <megabytes>', 'memory limit for stored states (default: 1000)')
    .option('--time <time>', 'time limit for the search, such as 30s')
    .option(
      '--checkpoint <file>',
      'save the search every minute, on Ctrl-C or SIGTERM, and when a bound is reached',
    )
    .option('--resume <file>', 'resume from a checkpoint, optionally with larger bounds')
    .option('--budget <time>', 'as for explain')
    .option('--step', 'explore interactively: choose each step, see its effects, and undo it')
    .option('--json', 'print one JSON object per line')
    .option(...STALL_OPTION)
    .action(lazyAction(() => import('../commands/verify-command.ts'), 'verifyCommand'))

  program
    .command('mutate')
    .description('run mutation testing on a protocol and list the mutants that survive')
    .argument('<files...>', 'a protocol, or scenarios whose imported protocols are mutated')
    .option('--only <places>', 'mutate only these files or lines, such as lock.ts:12,queue.ts')
    .option('--sample <count>', 'test a fixed sample of this many mutants, for a quick score')
    .option('--seeds <count or A..B>', 'number or range of seeds for each mutant', '100')
    .option(
      '--strategy <name>',
      'adversary: seeds, then guided runs; random: seeds only',
      'adversary',
    )
    .option('--jobs <threads>', 'worker threads (default: one per core)')
    .option('--json', 'print one JSON object per line')
    .option('--stall <time>', 'treat a handler that runs this long as an infinite loop', '5s')
    .action(lazyAction(() => import('../commands/mutate-command.ts'), 'mutateCommand'))

  program
    .command('diff')
    .description('compare two runs of a scenario and show their first divergence')
    .argument('<scenario>')
    .argument('<a>', 'a seed, or a saved failure as a token or a file')
    .argument('<b>', 'the run to compare it with')
    .option('--context <lines>', 'transcript lines to show around the divergence', '5')
    .option('--json', 'print the result as JSON')
    .option(...STALL_OPTION)
    .action(lazyAction(() => import('../commands/diff-command.ts'), 'diffCommand'))
}
