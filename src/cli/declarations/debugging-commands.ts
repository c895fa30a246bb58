import type { Command } from 'commander'
import { usualCorpus } from '../../corpus/project.ts'
import { orderNames } from '../../verify/order/order-names.ts'
import type { DiffCommandOptions } from '../commands/diff-command.ts'
import type { ExplainCommandOptions } from '../commands/explain-command.ts'
import type { MutateCommandOptions } from '../commands/mutate-command.ts'
import type { ReplayCommandOptions } from '../commands/replay-command.ts'
import type { VerifyCommandOptions } from '../commands/verify-command.ts'
import { reductionsOff, reductionsOn } from '../options/reductions.ts'
import { collected, ending, stall } from './shared-options.ts'

/** Adds the commands that look closely at one failure, scenario or protocol. */
export function addExamining(program: Command): void {
  program
    .command('replay')
    .description('run one seed, or the failure that a token carries, and print what happens')
    .argument('<scenario, token or file>', 'a scenario with --seed, or a saved failure')
    .argument('[scenarios...]', 'where the scenario of a saved failure is; under its name by default')
    .option('--seed <seed>')
    .option('--until <moment>', 'stop at 412ms, at event "#120" or at "n2 crashes", and show the nodes')
    .option('--without <part>', 'leave out fault#2, operation#3, pin#1 or a node (repeatable)', collected, [])
    .option('--inject <fault>', 'let "crash n1" happen besides, in words or JSON (repeatable)', collected, [])
    .option('--at <time>', 'when the injected fault strikes', collected, [])
    .option('--expect-pass', 'exit with 0 when it holds now, 1 when it fails, 125 when that cannot be told')
    .option('--export <file>', 'write the run to a .jsonl, .log, .json, .mmd, .edn or .svg file')
    .option('--format <format>', 'jsonl, shiviz, chrome, mermaid, edn or svg, whatever the name of the file')
    .option('--report <file>', 'write the run as a page, to be opened in a browser')
    .option(...stall)
    .action(
      ending(async (name: string, given: string[], options: ReplayCommandOptions) =>
        (await import('../commands/replay-command.ts')).replayCommand(name, given, options),
      ),
    )

  program
    .command('explain')
    .description('shrink a failing seed to a short script, and tell what happens in it')
    .argument('<scenario, token or file>', 'a scenario with --seed, or a saved failure')
    .argument('[scenarios...]', 'where the scenario of a saved failure is; under its name by default')
    .option('--seed <seed>')
    .option('--property <name>', 'which of the violated properties; the first by default')
    .option(
      '--also <seeds>',
      'other seeds that fail, such as 12,40: the failure that takes least is explained',
    )
    .option('--alone', 'explain this very failure, though that of another seed may take less', false)
    .option('--budget <time>', 'how long to shrink', '30s')
    .option('--full', 'tell every event of the story, and not only what fits on a screen', false)
    .option('--report <file>', 'write the shrunk run as a page, to be opened in a browser')
    .option(...stall)
    .option('--corpus <folder>', 'where the shrunk failure is saved', usualCorpus())
    .option('--no-corpus', 'save nothing')
    .action(
      ending(async (name: string, given: string[], options: ExplainCommandOptions) =>
        (await import('../commands/explain-command.ts')).explainCommand(name, given, options),
      ),
    )

  program
    .command('verify')
    .description('look at everything that can happen in scenarios, within the bounds that they state')
    .argument('[scenarios...]', 'files, folders, or names under scenarios/; all that state bounds by default')
    .option('--seed <seed>', 'from which the operations of clients are drawn; 1 by default')
    .option('--order <name>', `in which order to look: ${orderNames.join(', ')}`, 'breadth')
    .option(
      '--walks <count>',
      'how many walks to take in the order random; 1000, or as many as --time allows',
    )
    .option(
      '--jobs <threads>',
      'threads that share a large search in breadth; one for each core by default, if that is faster',
    )
    .option(
      '--without <reduction>',
      `look at all that ${reductionsOn.join(', ')} spares; again for several`,
      collected,
      [],
    )
    .option(
      '--with <reduction>',
      `${reductionsOff.join(', ')}: take one order only of steps that commute`,
      collected,
      [],
    )
    .option('--depth <steps>', 'how deep to look at most; 1000 steps for a random walk')
    .option('--states <count>', 'stop once so many states were visited: in breadth, when that depth is done')
    .option('--memory <megabytes>', 'how much memory for all that is kept at most; 1000 by default')
    .option('--time <time>', 'how long to search at most, such as 30s')
    .option('--checkpoint <file>', 'keep the search there: every minute, at Ctrl-C, when a bound runs out')
    .option('--resume <file>', 'go on with the search that was kept there, with larger bounds if need be')
    .option('--budget <time>', 'how long to shrink a counterexample', '10s')
    .option('--step', 'choose what happens next yourself, see what changes, and go back')
    .option('--json', 'one JSON object a line on standard output')
    .option(...stall)
    .action(
      ending(async (given: string[], options: VerifyCommandOptions) =>
        (await import('../commands/verify-command.ts')).verifyCommand(given, options),
      ),
    )

  program
    .command('mutate')
    .description('make hundreds of small mistakes in a protocol, and list those that no property notices')
    .argument('<files...>', 'scenarios, which judge the protocols that they import, or a protocol')
    .option('--only <places>', 'only mistakes in these files or lines, such as lock.ts:12,queue.ts')
    .option('--sample <count>', 'only so many mistakes, the same ones each time: for a quick score')
    .option('--seeds <count or A..B>', 'how many seeds, or which, to run each mistake with', '100')
    .option('--strategy <name>', 'adversary: after the seeds, one plays; random: seeds alone', 'adversary')
    .option('--jobs <threads>', 'worker threads; one for each core by default')
    .option('--json', 'one JSON object a line on standard output')
    .option('--stall <time>', 'take a handler that does not return for so long to loop for ever', '5s')
    .action(
      ending(async (given: string[], options: MutateCommandOptions) =>
        (await import('../commands/mutate-command.ts')).mutateCommand(given, options),
      ),
    )

  program
    .command('diff')
    .description('compare two runs of a scenario: the first decision in which they part')
    .argument('<scenario>')
    .argument('<a>', 'a seed, or a saved failure as a token or a file')
    .argument('<b>', 'the other')
    .option('--context <lines>', 'how many lines of the transcripts to show before and after', '5')
    .option('--json', 'one JSON object on standard output')
    .option(...stall)
    .action(
      ending(async (name: string, a: string, b: string, options: DiffCommandOptions) =>
        (await import('../commands/diff-command.ts')).diffCommand(name, a, b, options),
      ),
    )
}
