// The flags of `lightcone run`: their declarations, groups in the help, and valid combinations.

import type { Command } from 'commander'
import { defaultCorpusFolder } from '../../../platform/corpus/project.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import {
  collectValues,
  EXPORT_FORMAT_OPTION,
  PARAM_OPTION,
  STALL_OPTION,
} from './shared-options.ts'

type Flag = readonly [
  usage: string,
  description: string,
  rules?: {
    /** A function if it depends on the working directory. */
    readonly default?: string | (() => string)
    readonly isRepeatable?: true
    /** The flag without which it has no effect, with an example value. */
    readonly needs?: string
    /** The reason for each conflict, by space-separated flags. */
    readonly excludes?: Readonly<Record<string, string>>
  },
]

export const defaultSeeds = '100'
export const defaultStrategy = 'adversary'

const queueExample = '--queue redis://queue:6379'

const flagsByGroup: Readonly<Record<string, readonly Flag[]>> = {
  'Common options': [
    [
      '--seeds <count or A..B>',
      'number or range of seeds; if given, all run even after a failure',
      { default: defaultSeeds },
    ],
    ['--seed <seed>', 'run only this seed'],
    [
      PARAM_OPTION[0],
      PARAM_OPTION[1],
      {
        isRepeatable: true,
        excludes: {
          '--shard --queue --for':
            'export withParameters(scenario, { … }) from a file of its own, and run that',
        },
      },
    ],
    [
      '--for <time>',
      'run new seeds for this long, such as 8h; --report then charts the campaign log',
      {
        excludes: {
          '--seeds --seed --until-quiet':
            'the ledger says with which seed to begin, and the time when to stop',
        },
      },
    ],
    ['--jobs <threads>', 'worker threads (default: one per core)'],
    [
      '--report <file>',
      'write an HTML report of the first failing seed, or else of the first seed',
    ],
    ['--json', 'print one JSON object per line'],
  ],
  'What to run': [
    [
      '--strategy <name>',
      'adversary: seeds and searches; random: seeds only',
      { default: defaultStrategy },
    ],
    [
      '--until-quiet [percentage]',
      'stop when the chance of new coverage falls below this (default: 1%)',
    ],
    ['--until <time>', 'end each run early, such as 500ms; a pass is then undecided'],
  ],
  'Extra checks': [
    ['--strict', 'exit 2 if any fault or property was not exercised, without exceptions'],
    ['--check-determinism', 'run every seed twice, and name the first event that differs'],
  ],
  Output: [
    ['--verbose', 'list every scenario, metric and coverage warning'],
    ['--reporter <name>', 'default, junit or github-actions (repeatable)', { isRepeatable: true }],
    ['--output-file <file>', 'write the JUnit report here instead of to standard output'],
    [
      '--export <file>',
      'write the run that --report shows to a .jsonl, .log, .json, .mmd, .edn or .svg file',
    ],
    EXPORT_FORMAT_OPTION,
  ],
  'Saved failures': [
    [
      '--corpus <folder>',
      'folder of saved failures, which are replayed before the seeds',
      { default: defaultCorpusFolder },
    ],
    ['--no-corpus', 'do not replay or save failures'],
  ],
  'Many machines and continuous runs': [
    [
      '--shard <index/count>',
      'run one shard of the seeds, such as 3/16, and write its results for merge',
      {
        excludes: {
          '--queue': 'a queue divides the seeds by itself',
          '--for --until-quiet':
            "shards can't agree on when to stop; use --queue, or say how many --seeds",
          '--report --export --reporter': 'give the latter to merge, which knows the first failure',
        },
      },
    ],
    [
      '--part <file>',
      'with --shard: output file (default: part-<index>.jsonl)',
      {
        needs: '--shard 3/16',
        excludes: { '--json': 'with --json, the part goes to standard output' },
      },
    ],
    [
      '--queue <url>',
      'distribute the seeds to workers through Redis, such as redis://queue:6379',
      { excludes: { '--jobs': 'give --jobs to each worker' } },
    ],
    [
      '--wait <time>',
      'with --queue: give up after this long without a worker',
      { default: '5m', needs: queueExample },
    ],
    [
      '--budget <time>',
      'with --queue: time limit for shrinking, as for explain; 0s disables it',
      { needs: queueExample },
    ],
    [
      '--ledger <file>',
      "with --for: the campaign log (default: the project's ledger.jsonl)",
      { needs: '--for 8h' },
    ],
  ],
  'Other options': [[STALL_OPTION[0], STALL_OPTION[1], { default: STALL_OPTION[2] }]],
}

const getName = (usage: string) => usage.split(' ')[0]!

/** Space-separated flags by heading. */
export const runFlagGroups = Object.fromEntries(
  Object.entries(flagsByGroup).map(([heading, flags]) => [
    heading,
    flags.map(([usage]) => getName(usage)).join(' '),
  ]),
)

export function addRunFlags(command: Command): Command {
  for (const [usage, description, rules] of Object.values(flagsByGroup).flat())
    if (rules?.isRepeatable) command.option(usage, description, collectValues)
    else if (typeof rules?.default === 'function')
      command.option(usage, description, rules.default())
    else command.option(usage, description, rules?.default)
  return command
}

/** @throws UsageError if a given flag would have no effect or conflicts with another. */
export function validateRunFlags(command: Command): void {
  const isGiven = (flag: string) =>
    command.options.some(
      (option) =>
        option.long === flag && command.getOptionValueSource(option.attributeName()) === 'cli',
    )
  for (const [usage, , { needs, excludes = {} } = {}] of Object.values(flagsByGroup).flat()) {
    const flag = getName(usage)
    if (!isGiven(flag)) continue
    if (needs !== undefined && !isGiven(getName(needs)))
      throw new UsageError(
        `Expected ${flag} together with ${getName(needs)}, such as ${needs}, got it alone.`,
      )
    for (const [others, reason] of Object.entries(excludes)) {
      const other = others.split(' ').find(isGiven)
      if (other !== undefined)
        throw new UsageError(`Expected ${flag} or ${other}, got both: ${reason}.`)
    }
  }
}
