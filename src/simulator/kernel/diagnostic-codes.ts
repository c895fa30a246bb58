// The default level of every diagnostic. `npm run docs:diagnostics` copies both tables to the manual.

/**
 * An error keeps a test from passing. A warning is for a pass that is true, but narrower than it may
 * seem. A note states a fact that is often intended, so `diagnostics: 'error'` leaves it as it is.
 */
export type DefaultLevel = 'note' | 'warn' | 'error'

interface CodeRow {
  readonly level: DefaultLevel
  readonly meaning: string
}

export const diagnosticCodes = {
  'not-exercised': {
    level: 'warn',
    meaning:
      'A property, view, fault, condition or bound had no effect in any run, so the pass says nothing about it.',
  },
  'not-checked': {
    level: 'warn',
    meaning: 'A check was skipped, was not reached, or saw only a run that was cut short.',
  },
  'ignored-input': {
    level: 'warn',
    meaning:
      'A key, an argument or a result has no effect, such as a misspelt key in a copy of a scenario.',
  },
  'unhandled-message': {
    level: 'warn',
    meaning: 'A node received a type of message for which it has no handler.',
  },
  'checker-assumption': {
    level: 'warn',
    meaning:
      'A checker accepted a run on an assumption that it cannot confirm, such as a new session.',
  },
  'dropped-work': {
    level: 'warn',
    meaning: 'Work was still running when the body of an inline test returned.',
  },
  'hidden-failure': {
    level: 'warn',
    meaning:
      'A check failed without failing the test, as when a `catch` swallows the error of an assertion.',
  },
  'swallowed-error': {
    level: 'note',
    meaning:
      'An uncaught error or unhandled rejection of a node went to its listener on `process`.',
  },
  'failing-program': {
    level: 'warn',
    meaning:
      'A program with `restartAfter` crashed or exited with an error after each of its starts, at least twice, in a run without faults.',
  },
  'hidden-state': {
    level: 'warn',
    meaning:
      'The predicate of an `alwaysStep` used state that can be neither copied nor compared, so a change in place would go unnoticed.',
  },
  'suspicious-code': {
    level: 'warn',
    meaning:
      'A run observed something that is usually a mistake, such as a read of a field that does not exist.',
  },
  'stale-failure': {
    level: 'warn',
    meaning:
      'A saved failure passes, but its run no longer reaches the situation in which it failed.',
  },
  'skipped-fault': {
    level: 'note',
    meaning:
      'A saved failure passes without one of its faults, which comes after the faults have ended or exceeds the limit of its generator.',
  },
  'stale-replay': {
    level: 'note',
    meaning:
      'A token, a file given to `toUphold`, or a name such as `guided run 2` passes, but no longer leads to the situation in which it failed.',
  },
  'passing-replay': {
    level: 'note',
    meaning:
      'A failure that you asked for passes. The note says how its run and the machine differ from the saved ones.',
  },
  'orphaned-failure': {
    level: 'note',
    meaning:
      'No inline test or `assert` function replays a saved failure, because its test or its test file was renamed, moved or deleted.',
  },
  'shared-object': {
    level: 'warn',
    meaning:
      'Two nodes hold one mutable object, and every run needs the full check for its mutation, which is slower.',
  },
  'shared-with-fake': {
    level: 'warn',
    meaning:
      'Your code changed an object that a fake holds and that cannot be copied, so the change needed no call.',
  },
  'unchecked-row': {
    level: 'note',
    meaning:
      'Your code changed an object that a fake holds, and lightcone cannot tell whether that needed a save.',
  },
  'ignored-signal': {
    level: 'note',
    meaning:
      'A signal fired and a fake did not react, so the pass assumes how the real API treats it.',
  },
  'unloaded-module': {
    level: 'note',
    meaning: 'No run loaded a module that a fake replaces, so its key may be misspelt.',
  },
  'synchronous-fake': {
    level: 'warn',
    meaning:
      'The methods of a fake returned no native promise, so they took effect at once, without delays or faults.',
  },
  'surviving-state': {
    level: 'error',
    meaning: 'The data of a fake, or a list that a check reads, outlived a run.',
  },
  'not-simulated': {
    level: 'warn',
    meaning:
      'A real program or an inline node met a difference from production and went on, such as a file outside its working directory or an ignored module hook.',
  },
  'unsimulated-database': {
    level: 'note',
    meaning:
      'A connection to the usual port of MySQL or MongoDB found no server. These are not simulated.',
  },
  'unshared-localhost': {
    level: 'note',
    meaning:
      'A node called a port of `localhost` that only other nodes have bound. `network.sharedLocalhost` routes such a call if one node has the port.',
  },
  departures: {
    level: 'note',
    meaning:
      'In how many of the first 100 seeds a variant acted otherwise than its base. If in few, its change has hardly been tested.',
  },
  'coverage-gap': {
    level: 'warn',
    meaning:
      'Generated faults never hit a risky moment, such as a write to disk. Only the command line measures this.',
  },
  'never-ran': {
    level: 'note',
    meaning:
      'Handlers or timers of your own nodes, or the commands of `fc.commands`, were called in no run.',
  },
  'not-searched': {
    level: 'note',
    meaning: 'A search was left out although no option asked for that.',
  },
  'few-plans': {
    level: 'note',
    meaning:
      '`check` made its default number of plans, although the scenario declares more `seeds`.',
  },
  'ignored-violation': {
    level: 'note',
    meaning:
      'The run of a search violated a property, but did not fail, because it also showed an expected violation.',
  },
  'identical-runs': {
    level: 'note',
    meaning:
      'All seeds had the same inputs, and the same events at the same times, as when a test calls only in-memory fakes.',
  },
  'undeclared-log': {
    level: 'note',
    meaning:
      'Runs spent much time on a persistent collection whose entries seem never to change. Declaring it in `logs` makes them faster.',
  },
  'not-explored': {
    level: 'note',
    meaning:
      'A result covers less than the scenario describes: `verify` searched one drawn workload, runs did not start in the states of `verify.initial`, the followers of a log refused reads, long runs reached a limit, or `races()` found no calls between nodes.',
  },
  assumed: {
    level: 'note',
    meaning: 'A liveness verdict of `verify` needs an assumption besides weak fairness.',
  },
  'unanswered-call': {
    level: 'note',
    meaning: 'In `verify`, a generator waited for ever in a call without a timeout.',
  },
  'many-values': {
    level: 'note',
    meaning:
      'A search ran out of states, memory or time, and this part of the state had the most values.',
  },
  'slowed-run': {
    level: 'note',
    meaning:
      'A loop of `setImmediate` was slowed down to fit the heap, so the run of this seed depends on the machine.',
  },
} as const satisfies Record<string, CodeRow>

export type DiagnosticCode = keyof typeof diagnosticCodes

/**
 * How much of a scenario a test has covered.
 * - `whole`: all that the scenario asks for.
 * - `part`: a few seeds, or only some of the faults or parameters.
 * - `sample`: one named seed, a replay or a shard, which need not exercise anything.
 */
export type Extent = 'whole' | 'part' | 'sample'

interface CaseRow {
  readonly code: DiagnosticCode
  /** The form of the subject, for the manual. */
  readonly subject?: string
  /** A case that says what never happened has a level for each extent: other runs may differ. */
  readonly level: DefaultLevel | Readonly<Record<Extent, DefaultLevel | 'off'>>
  readonly meaning: string
}

/**
 * The narrower cases of a code whose default level differs from the code's. A diagnostic names its
 * case beside its code. Users see only the code and the subject, but part files store these names.
 */
export const diagnosticCases = {
  'broken-property': {
    code: 'suspicious-code',
    level: 'error',
    meaning:
      'A trace property reads a field that its event lacks, or has a memory that is a primitive or outlives a run.',
  },
  'idle-property': {
    code: 'not-exercised',
    subject: '<property>',
    level: { whole: 'error', part: 'error', sample: 'warn' },
    meaning:
      'No property under `holds` was [exercised](properties.md#coverage), or a property checks the history and no operation completed.',
  },
  'partly-idle': {
    code: 'not-exercised',
    subject: '<property>',
    level: { whole: 'error', part: 'warn', sample: 'warn' },
    meaning: 'A property under `holds` was never exercised, but something else was checked.',
  },
  'idle-nodes': {
    code: 'not-exercised',
    subject: 'handlers',
    level: { whole: 'error', part: 'error', sample: 'off' },
    meaning:
      'You wrote all the nodes, but none of their handlers ran and no message was delivered, as when clients have no operations or `verify` has `timeouts: 0`.',
  },
  'missing-field': {
    code: 'suspicious-code',
    subject: '<property>/<field>',
    level: { whole: 'error', part: 'warn', sample: 'warn' },
    meaning:
      'A predicate on states reads a field that no state of any seed has, and that no handler assigns.',
  },
  'no-fault': {
    code: 'not-exercised',
    subject: '<fault>',
    level: { whole: 'error', part: 'warn', sample: 'warn' },
    meaning: 'The scenario has faults, but none was injected, and no expected violation occurred.',
  },
  'unfinished-run': {
    code: 'not-checked',
    level: 'error',
    meaning:
      "A run reached the limit on events or a checker's budget, `sweep` or an `assert` function met an undecided run, or a violation cut a matcher's history short.",
  },
  'misspelt-handler': {
    code: 'unhandled-message',
    subject: '<kind>/<type>',
    level: { whole: 'error', part: 'error', sample: 'warn' },
    meaning:
      'A message was ignored, and a handler of its receiver never ran. Either that has a similar name, or no node handles the type.',
  },
  'unsound-check': {
    code: 'checker-assumption',
    level: 'error',
    meaning:
      'The checker could miss a violation, as when writes repeat a value. Only the assumptions `samples` and `sessions` are warnings.',
  },
  'failed-baseline': {
    code: 'not-exercised',
    subject: 'successful-call',
    level: { whole: 'error', part: 'error', sample: 'warn' },
    meaning:
      'No call succeeded in the run without faults, and no service refused one, as with a status of 4xx.',
  },
  'idle-input': {
    code: 'not-exercised',
    subject: '<input>',
    level: { whole: 'error', part: 'error', sample: 'warn' },
    meaning:
      'Something that the test declares was never tried: its `operations` were always empty, no program exposed its `state`, no server of a store reported its `members`, `verify` has no bound for the crashes under `faults`, or the faults of an inline test met no call or message.',
  },
  'unknown-host': {
    code: 'not-exercised',
    subject: 'host/<name>',
    level: { whole: 'error', part: 'error', sample: 'warn' },
    meaning:
      'A node of an inline test called a host name that no node has, and no run called one of its servers.',
  },
  'broken-task': {
    code: 'hidden-failure',
    subject: 'task',
    level: { whole: 'error', part: 'error', sample: 'warn' },
    meaning:
      "A task of `handle.run` never succeeded, and a `catch` hid a `TypeError` or `ReferenceError` of the test's own code.",
  },
  'caught-check': {
    code: 'hidden-failure',
    level: 'error',
    meaning:
      "A `catch` hid the failure of an inline test's own check. At this level, that fails the run.",
  },
  'failed-starts': {
    code: 'failing-program',
    subject: '<node>',
    level: { whole: 'error', part: 'error', sample: 'warn' },
    meaning: 'A program with `restartAfter` failed after each of its starts.',
  },
  'unreached-check': {
    code: 'not-checked',
    subject: 'assertion-1',
    level: { whole: 'error', part: 'error', sample: 'warn' },
    meaning: 'No run of an inline test reached any of its checks.',
  },
  'idle-commands': {
    code: 'never-ran',
    subject: 'commands',
    level: { whole: 'error', part: 'error', sample: 'note' },
    meaning: 'No command of `fc.commands` ran.',
  },
  'missing-value': {
    code: 'suspicious-code',
    subject: '<node>/value',
    level: { whole: 'error', part: 'error', sample: 'warn' },
    meaning: 'An inline test reads the `value` of a node that has none in any run.',
  },
  'empty-check': {
    code: 'suspicious-code',
    level: 'error',
    meaning:
      'An `expect` has no matcher or takes a promise for its result, or a check reads a field from a handle instead of its `value`.',
  },
  'ignored-code': {
    code: 'ignored-input',
    level: 'error',
    meaning:
      'An inline test has a body that returns `false` or takes a `done` callback, an invariant with an unclear result, or a generator as a node or task.',
  },
  'early-end': {
    code: 'dropped-work',
    level: 'error',
    meaning:
      'The body did not await `sim.endFaults()`, or returned before an invariant could see its last message.',
  },
  'console-assert': {
    code: 'hidden-failure',
    level: 'error',
    meaning: 'A `console.assert` failed in an inline test.',
  },
  'shared-tables': {
    code: 'not-simulated',
    level: 'error',
    meaning: 'Clients asked one PostgreSQL node for two databases, which share their tables.',
  },
  'assumed-lock': {
    code: 'ignored-signal',
    level: 'error',
    meaning:
      "A call outlasted its signal, because the fake's async callback was [taken for a lock](fake-rules.md#async-callbacks).",
  },
  'swept-bound': {
    code: 'hidden-failure',
    level: 'warn',
    meaning: 'A statistic is outside its bound at a point of `sweep`.',
  },
} as const satisfies Record<string, CaseRow>

export type DiagnosticCase = keyof typeof diagnosticCases
