// Records which of the user's own handlers have run, so that a pass can name the others. A handler
// is known by its label, such as `server.on.acquire`, because a scenario with parameters may define
// its kinds again for each run. The records enter no run and no hash.

import { getOrCreate } from '../data/collections.ts'
import type { Diagnostic } from '../kernel/diagnostics.ts'

/** When a handler last ran, by the number of observations that had begun until then. */
interface HandlerUse {
  readonly label: string
  epoch: number
}

const tables = ['on', 'timeout', 'disk'] as const

export type OwnHandlers = Readonly<Record<(typeof tables)[number], ReadonlyMap<string, HandlerUse>>>

/** By label: 1 if the handler ran, and 0 if a node has it, but it did not. */
export type HandlerUses = Readonly<Record<string, number>>

/** A node, or a nested protocol. */
interface HasDefinition {
  readonly definition: {
    readonly ownHandlers?: OwnHandlers
    readonly isUserKind?: boolean
    readonly isReal?: boolean
    readonly isExternal?: boolean
    readonly holding: { readonly kinds: readonly HasDefinition[] } | null
  }
}

const usesByLabel = new Map<string, HandlerUse>()
let epoch = 0

/**
 * @param fields What the user has passed to `defineNode` or `defineVariant`.
 * @param inherited Those of a variant's base.
 */
export function listOwnHandlers(
  kind: string,
  fields: { readonly [Table in keyof OwnHandlers]?: object | undefined },
  inherited?: OwnHandlers,
): OwnHandlers {
  const list = (table: keyof OwnHandlers) => {
    const uses = new Map(inherited?.[table])
    for (const name of Object.keys(fields[table] ?? {}))
      uses.set(name, getUse(`${kind}.${table}.${name}`))
    return uses
  }
  return { on: list('on'), timeout: list('timeout'), disk: list('disk') }
}

export function recordHandlerRun(uses: OwnHandlers['on'] | undefined, name: string): void {
  const use = uses?.get(name)
  if (use !== undefined) use.epoch = epoch
}

/** Returns the labels of the handlers that `body` runs, instead of recording them. */
export function captureHandlerRuns<Result>(body: () => Result): [Result, labels: string[]] {
  const earlier = new Map([...usesByLabel.values()].map((use) => [use, use.epoch]))
  const ownEpoch = ++epoch
  try {
    const result = body()
    const uses = [...usesByLabel.values()].filter((use) => use.epoch >= ownEpoch)
    return [result, uses.map(({ label }) => label)]
  } finally {
    for (const use of usesByLabel.values()) use.epoch = earlier.get(use) ?? 0
  }
}

export function recordHandlerRuns(labels: readonly string[]): void {
  for (const label of labels) getUse(label).epoch = epoch
}

function getUse(label: string): HandlerUse {
  return getOrCreate(usesByLabel, label, () => ({ label, epoch: 0 }))
}

/** Observes all runs in this thread from its creation on, whichever stage executes them. */
export class HandlerCoverage {
  private readonly firstEpoch = ++epoch
  private readonly declared = new Set<HandlerUse>()
  private latestScenario: object | undefined

  /** Adds the handlers of a scenario's nodes, with those of their nested protocols. */
  declare(scenario: Record<'nodes' | 'versions', Readonly<Record<string, HasDefinition>>>): void {
    if (scenario === this.latestScenario) return
    this.latestScenario = scenario
    const nodes = [...Object.values(scenario.nodes), ...Object.values(scenario.versions)]
    const definitions = new Set(nodes.map(({ definition }) => definition))
    for (const { ownHandlers, holding } of definitions) {
      for (const table of tables)
        for (const use of ownHandlers?.[table].values() ?? []) this.declared.add(use)
      for (const { definition } of holding?.kinds ?? []) definitions.add(definition)
    }
  }

  /** Also has handlers that ran without being declared here: another thread may declare them. */
  getUses(): HandlerUses {
    const uses: Record<string, number> = {}
    for (const use of usesByLabel.values())
      if (use.epoch >= this.firstEpoch) uses[use.label] = 1
      else if (this.declared.has(use)) uses[use.label] = 0
    return uses
  }
}

export function listUnusedHandlers(uses: HandlerUses = {}): string[] {
  return Object.keys(uses).filter((label) => uses[label] === 0)
}

/** Returns one note for all of them, if there are any. */
export function describeUnusedHandlers(labels: readonly string[]): Diagnostic[] {
  const message = `never ran: ${labels.toSorted().join(', ')}`
  return labels.length === 0 ? [] : [{ code: 'never-ran', subject: 'handlers', message }]
}

/** Whether the user has written every node, so that no handler can run without a record. */
export function hasOnlyOwnNodes({
  nodes,
}: {
  readonly nodes: Readonly<Record<string, HasDefinition>>
}): boolean {
  const isOwn = ({
    definition: { isUserKind, isReal, isExternal, holding },
  }: HasDefinition): boolean =>
    isUserKind === true && !isReal && !isExternal && (holding?.kinds ?? []).every(isOwn)
  return Object.values(nodes).every(isOwn)
}

/** The error of a test whose nodes handled nothing. */
export function describeIdleNodes(where: string, likelyCauses: string): Diagnostic {
  return {
    code: 'not-exercised',
    case: 'idle-nodes',
    subject: 'handlers',
    message: `no handler of a message or a timer ran in ${where}, so the nodes were not tested. ${likelyCauses}`,
  }
}
