// The kinds of run in a campaign. Each kind besides the seeds is a search, and has one row here for
// its label and its counters. Where it applies and what it may spend is in `searches.ts`.

import {
  formatContestedSeed,
  parseContestedNumber,
} from '../../simulator/simulation/scenario/contested-runs.ts'
import { formatDenseSeed, formatLongSeed } from '../../simulator/simulation/scenario/dense-runs.ts'
import { formatJitterSeed } from '../../simulator/simulation/scenario/jitter.ts'
import {
  formatRoughSeed,
  parseRoughNumber,
} from '../../simulator/simulation/scenario/rough-runs.ts'
import { formatShortWriteSeed } from '../../simulator/simulation/scenario/short-write-runs.ts'

interface SearchTraits {
  /** Returns the seed label of the run with this number. Saved failures store it. */
  readonly formatSeed: (number: number) => string
  /** Returns the number in a seed label or a displayed name; `null` for that of another kind. */
  readonly parseNumber: (seed: string | number) => number | null
  /** Names the run with this number for display. */
  readonly formatName: (number: number) => string
  /** What these runs have, in the words of the guides. Continues "12 runs with" and "a search of". */
  readonly subject: string
  /** Whether a failure is stored with its plan, and not replayed from its label. */
  readonly storesPlan: boolean
  /** The fields of a batch that count these runs. The parts of shards store them. */
  readonly counters: {
    readonly runs: string
    /** The runs that ended early or exhausted a checker's budget. */
    readonly undecided: string
    readonly events: string
  }
}

export const searchTraits = {
  systematic: {
    formatSeed: (number) => `systematic ${number}`,
    parseNumber: createParser(/^systematic (-?\d+)$/),
    formatName: () => 'a systematic run',
    subject: 'faults at calls',
    storesPlan: true,
    counters: {
      runs: 'systematicRuns',
      undecided: 'undecidedSystematic',
      events: 'eventsOfSystematicRuns',
    },
  },
  dense: {
    formatSeed: formatDenseSeed,
    parseNumber: createParser(/^dense (-?\d+)$/),
    formatName: formatDenseSeed,
    subject: 'long workloads and many faults',
    storesPlan: true,
    counters: { runs: 'denseRuns', undecided: 'undecidedDense', events: 'eventsOfDenseRuns' },
  },
  race: {
    formatSeed: formatRaceSeed,
    parseNumber: createParser(/^race (-?\d+)(?:\.\d+)?$/),
    formatName: () => 'a race run',
    subject: 'other orders of calls',
    storesPlan: true,
    counters: { runs: 'raceRuns', undecided: 'undecidedRace', events: 'eventsOfRaceRuns' },
  },
  jitter: {
    formatSeed: formatJitterSeed,
    parseNumber: createParser(/^jitter (-?\d+)$/),
    formatName: formatJitterSeed,
    subject: 'other timings of sockets and timers',
    storesPlan: true,
    counters: { runs: 'jitterRuns', undecided: 'undecidedJitter', events: 'eventsOfJitterRuns' },
  },
  'short-write': {
    formatSeed: formatShortWriteSeed,
    parseNumber: createParser(/^short-write (-?\d+)$/),
    formatName: formatShortWriteSeed,
    subject: 'partial writes to a full disk',
    storesPlan: true,
    counters: {
      runs: 'shortWriteRuns',
      undecided: 'undecidedShortWrite',
      events: 'eventsOfShortWriteRuns',
    },
  },
  guided: {
    formatSeed: (number) => `game ${number}`,
    parseNumber: createParser(/^(?:game|guided run) (\d+)$/),
    formatName: (number) => `guided run ${number}`,
    subject: 'targeted faults',
    storesPlan: true,
    counters: { runs: 'guidedRuns', undecided: 'undecidedGuided', events: 'eventsOfGuidedRuns' },
  },
  rough: {
    formatSeed: formatRoughSeed,
    parseNumber: parseRoughNumber,
    formatName: formatRoughSeed,
    subject: 'harsher conditions',
    storesPlan: false,
    counters: { runs: 'roughRuns', undecided: 'undecidedRough', events: 'eventsOfRoughRuns' },
  },
  contested: {
    formatSeed: formatContestedSeed,
    parseNumber: parseContestedNumber,
    formatName: formatContestedSeed,
    subject: 'slow links around a decision',
    storesPlan: false,
    counters: {
      runs: 'contestedRuns',
      undecided: 'undecidedContested',
      events: 'eventsOfContestedRuns',
    },
  },
  long: {
    formatSeed: formatLongSeed,
    parseNumber: createParser(/^long (-?\d+)$/),
    formatName: formatLongSeed,
    subject: 'long workloads',
    storesPlan: true,
    counters: { runs: 'longRuns', undecided: 'undecidedLong', events: 'eventsOfLongRuns' },
  },
} as const satisfies Record<string, SearchTraits>

export type SearchKind = keyof typeof searchTraits
export type RunKind = 'seed' | SearchKind

/** The kinds of run in the systematic stage, which precedes the seeds. */
export const kindsBeforeSeeds: readonly SearchKind[] = ['systematic', 'dense', 'race']

/** A search that is selected and scheduled by itself. */
export type SearchStage = Exclude<SearchKind, 'dense' | 'race'>

export const searchKinds = Object.keys(searchTraits) as readonly SearchKind[]
export const searchStages: readonly SearchStage[] = searchKinds.filter(
  (kind) => kind !== 'dense' && kind !== 'race',
)

type Counters = (typeof searchTraits)[SearchKind]['counters']
export type SearchCounter = Counters[keyof Counters]

/** A counter that is absent is 0. */
export type SearchCounts = { readonly [Counter in SearchCounter]?: number }

export const searchCounters: readonly SearchCounter[] = searchKinds.flatMap((kind) =>
  Object.values(searchTraits[kind].counters),
)

/** One search has several seeds: `race 1`, `race 1.1`, `race 1.2` and so on. */
export function formatRaceSeed(number: number, seedIndex = 0): string {
  return seedIndex === 0 ? `race ${number}` : `race ${number}.${seedIndex}`
}

function createParser(pattern: RegExp): SearchTraits['parseNumber'] {
  return (seed) => {
    const digits = pattern.exec(`${seed}`)?.[1]
    return digits === undefined ? null : Number(digits)
  }
}

export function countRuns(counts: SearchCounts, kind: SearchKind): number {
  return counts[searchTraits[kind].counters.runs] ?? 0
}

export function countEvents(counts: SearchCounts, kind: SearchKind): number {
  return counts[searchTraits[kind].counters.events] ?? 0
}
