/** A run that protocols are tried by: of a seed, or a game that an adversary plays. */
export interface Trial {
  /** Which of the scenarios. */
  readonly scenario: number
  readonly type: 'seed' | 'game'
  readonly number: number
}

/** What a trial of the protocol as it is written came to. */
export interface Original extends Trial {
  /** Of a game, how many events it had. */
  readonly hash: string
  /** What is declared and showed: violations, and situations that some run must reach. */
  readonly shows: readonly string[]
  /** By the numbers of mutants: 1 of those whose code nodes have run. */
  readonly reached: Uint8Array
}

/** What gives a mutant away. */
export interface Betrayal extends Trial {
  /** The name of the property that it violates, or what became of the run in a sentence. */
  readonly by: string
}

/** What a scenario comes to before anything is changed; with what is wrong even so. */
export interface Outset {
  readonly originals: readonly Original[]
  readonly betrayal: Betrayal | null
}

/** What came of a mutant. */
export type Fate =
  | { readonly type: 'killed'; readonly betrayal: Betrayal }
  /** Every property holds; `differed` if some run went another way than that of the original. */
  | { readonly type: 'lived'; readonly differed: boolean }
  /** No node ever came to where the change is. */
  | { readonly type: 'never ran' }
