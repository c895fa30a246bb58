// The layout of `--help`: commands and options grouped by task, and examples. The reference in
// docs/command-line.md is generated from the same declarations.
import type { Command, Help, Option } from 'commander'
import { runFlagGroups } from './run-flags.ts'

const MAX_WIDTH = 80
/** Commander does not wrap descriptions that have fewer columns than this. */
const MIN_DESCRIPTION_WIDTH = 20

/** Space-separated names by heading, in the order shown. */
type Groups = Readonly<Record<string, string>>

const commandGroups: Groups = {
  'Get started': 'demo new',
  'Find and debug failures': 'run explain replay verify',
  'Learn and teach': 'play learn grade',
  'Inspect runs, scenarios and saved failures': 'ui diff list corpus',
  'Check and measure more': 'mutate check-history sweep',
  'Run on many machines': 'merge worker ledger',
}

/** For commands with many options. An option that is not listed appears under "Other options". */
const optionGroups: Readonly<Record<string, Groups>> = {
  run: runFlagGroups,
  replay: {
    'What to replay': '--seed --param --until',
    'Change the run': '--without --inject --at',
    Output: '--report --export --format --expect-pass',
  },
  explain: {
    'What to explain': '--seed --param --property --also --alone --budget',
    Output: '--full --report --corpus --no-corpus',
  },
  verify: {
    Search: '--seed --param --order --walks --without --with --step',
    Limits: '--depth --states --memory --time --budget',
    Checkpoints: '--checkpoint --resume',
  },
}

/** For each command, the arguments of example invocations. The program's own are under `''`. */
const examples: Readonly<Record<string, readonly string[]>> = {
  '': ['demo', 'new lock', 'run lock --seeds 1000', 'explain lock --seed 1', 'help run'],
  demo: ['demo', 'demo --no-open --report demo.html'],
  new: ['new lock', 'new my-raft --suite replicated-log'],
  run: [
    'run',
    'run raft/leader-crashes --seeds 1000',
    'run lock --seed 7 --report run.html',
    'run scenarios --seeds 100000 --shard 3/16',
  ],
  verify: [
    'verify',
    'verify lock --time 60s --checkpoint lock.checkpoint',
    'verify --resume lock.checkpoint',
  ],
  mutate: ['mutate scenarios/lock.ts', 'mutate scenarios/lock.ts --sample 20'],
  'check-history': [
    'check-history history.edn --model cas-register',
    'check-history txns.edn --model list-append --budget 2m',
  ],
  explain: ['explain lock --seed 1', 'explain lock --seed 1 --full --report failure.html'],
  replay: [
    'replay lock --seed 1',
    'replay lock --seed 1 --until 120ms',
    'replay lock --seed 1 --inject "crash server" --at 50ms',
  ],
  diff: ['diff lock 1 2'],
  ui: ['ui lock', 'ui raft/leader-crashes --seed 3'],
  list: ['list', 'list --bugs'],
  corpus: ['corpus list', 'corpus prune --dry-run'],
  'corpus list': ['corpus list'],
  'corpus prune': ['corpus prune --passing --dry-run'],
  sweep: ['sweep capacity/how-many-servers --vary servers=1..20'],
  merge: ['merge part-1.jsonl part-2.jsonl'],
  worker: ['worker redis://queue:6379 --idle 10m'],
  ledger: ['ledger --since 48h --report nights.html'],
  play: ['play', 'play lock.ts', 'play --site lecture'],
  learn: ['learn', 'learn --list'],
  grade: ['grade submissions --salt spring-term'],
}

/** Groups the commands and options that have been declared, and adds the examples. */
export function arrangeHelp(command: Command): void {
  const path = getCommandPath(command)
  const help = command.createHelp()
  const groups = path === '' ? commandGroups : optionGroups[path]
  if (path === '')
    for (const child of command.commands)
      child.helpGroup(`${findGroup(commandGroups, child.name()) ?? 'Other commands'}:`)
  // Computed when the help is shown, because all commands share one `--help` option object.
  const getOptionHeading = (item: Command | Option) =>
    'flags' in item && path in optionGroups
      ? `${findGroup(optionGroups[path]!, item.long) ?? 'Other options'}:`
      : undefined
  command.configureHelp({
    minWidthToWrap: MIN_DESCRIPTION_WIDTH,
    // A repeatable option starts as an empty list, which is not worth showing.
    optionDescription: (option) => help.optionDescription(option).replace(' (default: [])', ''),
    subcommandTerm: (child) => child.name(),
    visibleCommands: (parent) =>
      sortByGroups(help.visibleCommands(parent), groups, (c) => c.name()),
    visibleOptions: (owner) => sortByGroups(help.visibleOptions(owner), groups, ({ long }) => long),
    // Headings follow the order of the visible items, not that of their declarations.
    groupItems: (_declared, visible, getGroup) =>
      help.groupItems(visible, visible, (item) => getOptionHeading(item) ?? getGroup(item)),
    formatHelp(this: Help, owner, helper) {
      this.helpWidth = Math.min(this.helpWidth ?? MAX_WIDTH, MAX_WIDTH)
      const text = help.formatHelp.call(this, owner, helper)
      const lines = getExamples(owner).map((example) => `  $ ${example}\n`)
      return `${path === '' ? addCommandsHeading(text) : text}\nExamples:\n${lines.join('')}`
    },
  })
  for (const child of command.commands) arrangeHelp(child)
}

/** Returns a command's words after `lightcone`, such as `corpus list`. */
export function getCommandPath(command: Command): string {
  return command.parent ? `${getCommandPath(command.parent)} ${command.name()}`.trim() : ''
}

export function getExamples(command: Command): string[] {
  return (examples[getCommandPath(command)] ?? []).map((words) => `lightcone ${words}`)
}

/**
 * Moves the `Commands:` heading above the first group, because scripts parse the list that follows
 * it. Commander would print it only above the `help` command.
 */
function addCommandsHeading(text: string): string {
  const firstHeading = `\n${Object.keys(commandGroups)[0]}:\n`
  return text.replace('\nCommands:\n', '\nHelp:\n').replace(firstHeading, '\nCommands:\n$&')
}

function findGroup(groups: Groups, name = ''): string | undefined {
  return Object.keys(groups).find((heading) => groups[heading]!.split(' ').includes(name))
}

/** Items that no group lists come last. */
function sortByGroups<Item>(
  items: readonly Item[],
  groups: Groups | undefined,
  getName: (item: Item) => string | undefined,
): Item[] {
  const names = Object.values(groups ?? {}).flatMap((group) => group.split(' '))
  const rank = (item: Item) => {
    const index = names.indexOf(getName(item) ?? '')
    return index === -1 ? names.length : index
  }
  return items.toSorted((a, b) => rank(a) - rank(b))
}
