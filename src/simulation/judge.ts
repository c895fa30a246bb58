import { type Ending, type Monitor, type Property, undecided } from '../checkers/property.ts'
import { UsageError } from '../kernel/errors.ts'
import { mapped } from '../kernel/mapped.ts'
import type { Micros } from '../kernel/time.ts'
import type { Host } from '../node/host.ts'
import type { News } from '../node/news.ts'
import { describeCrash } from '../node/step.ts'
import { isOfFrozen } from './changed-messages.ts'
import type { Scenario } from './scenario.ts'
import { type Violation, withMessageLater } from './violation.ts'

/** The property that every handler returns instead of throwing; always judged, and may stand under `violates`. */
export const noCrash: Property = {
  name: 'no-crash',
  type: 'always',
  kinds: [],
  monitor: () => ({ exercised: () => 0 }),
}

/** How a property fared in a run. */
export interface PropertyReport {
  readonly name: string
  readonly type: Property['type']
  readonly violated: boolean
  /** How often it was looked at where it could have failed; of `sometimes`, how often it was reached. */
  readonly exercised: number
  /** Of distributions, what this run says of them. */
  readonly measured?: { readonly value: number; readonly unit: string }
}

interface Watch {
  readonly property: Property
  readonly monitor: Monitor
  readonly expected: boolean
  /** The parts of the news without which it is spared the look. */
  readonly reads: number
  /** For how many looks it counts to be spared one, and how many it is credited with. */
  readonly credit: 0 | 1
  spared: number
  violated: boolean
  /** Whether changes are to be shown to it, and whether that can be otherwise after one. */
  isAttentive: boolean
  mayTire: boolean
}

/** Those who want to see changes of nodes of a kind and read the same of them. */
interface Audience {
  readonly watches: readonly Watch[]
  /** Begins to watch a node for what they read of it; `null` where all changes are news. */
  readonly newsOf: (() => News) | null
  /** Whether any of them is. */
  isAttentive: boolean
}

const allParts = -1

/** All changes are news to those who do not say otherwise. */
const everything: News = { of: () => allParts }

/**
 * Asks the properties of a scenario, each only when a node of a kind that it reads has changed. Each is reported once
 * a run; one that had to hold ends the run.
 */
export class Judge {
  readonly violations: Violation[] = []
  /** A property that had to hold does not: the run is over. */
  stopped = false
  /** A property could not be decided within its budget. */
  undecided = false
  private readonly watches: Watch[]
  private readonly audiences: readonly Audience[]
  /** For each node, by its index. */
  readonly views: readonly HostView[]
  private readonly crashExpected: boolean

  constructor(scenario: Pick<Scenario, 'holds' | 'violates' | 'reaches'>, hosts: readonly Host[]) {
    const nodes = mapped(hosts, (host) => new HostView(host))
    this.views = nodes
    const watch = (property: Property, expected: boolean): Watch => {
      const monitor = property.monitor(nodes)
      const { reads = allParts } = property
      const credit = property.unread === 'nothing at risk' ? 0 : 1
      const mayTire = monitor.isAttentive !== undefined
      return {
        property,
        monitor,
        expected,
        reads,
        credit,
        spared: 0,
        violated: false,
        isAttentive: true,
        mayTire,
      }
    }
    this.watches = [
      ...mapped(scenario.holds, (property) => watch(property, false)),
      ...mapped(scenario.violates, (property) => watch(property, true)),
      ...mapped(scenario.reaches, (property) => watch(property, true)),
    ]
    this.crashExpected = scenario.violates.some(({ name }) => name === noCrash.name)
    const audiences = new Map<string, readonly Audience[]>()
    const all = new Map<string, readonly News[]>()
    for (const { kind } of nodes)
      if (!audiences.has(kind)) {
        const ofKind = audiencesOf(kind, this.watches)
        audiences.set(kind, ofKind)
        all.set(
          kind,
          mapped(ofKind, () => everything),
        )
      }
    this.audiences = [...audiences.values()].flat()
    for (const view of nodes) {
      view.audiences = audiences.get(view.kind)!
      // Of thousands of nodes a list each would be looked up in the cold.
      const wantsAll = view.audiences.every(({ newsOf }) => newsOf === null)
      view.news = wantsAll
        ? all.get(view.kind)!
        : mapped(view.audiences, ({ newsOf }) => newsOf?.() ?? everything)
    }
    this.seatAttentive()
  }

  /** Which parts of that are new in a node, which has run, crashed or started. */
  newsOf(host: Host, news: News): number {
    // So that the call below meets one kind of news only, and engines take it into the function that asks.
    if (news === everything) return allParts
    try {
      return news.of(host.state)
    } catch (error) {
      const view = this.views[host.index]!
      throw thrown(view.audiences[view.news.indexOf(news)]!.watches[0]!, error)
    }
  }

  /** Shows a node of which those parts are new to the properties that read any of them; true when that violated something. */
  changed(host: Host, parts: number, now: Micros, event: number): boolean {
    const view = this.views[host.index]!
    const { audiences, news } = view
    const asked = host.news
    const before = this.violations.length
    let isTurning = false
    for (let i = 0; i < audiences.length; i++) {
      const audience = audiences[i]!
      if (audience.isAttentive === false) continue
      const came = news[i] === asked ? parts : this.newsOf(host, news[i]!)
      if (came === 0) continue
      for (const watch of audience.watches) {
        if (watch.isAttentive === false) continue
        if ((came & watch.reads) === 0) {
          watch.spared += watch.credit
          continue
        }
        const sentence = show(view, watch, now)
        if (sentence !== null) {
          this.violate(watch, host.id, now, event, sentence)
          isTurning = true
        } else if (watch.mayTire === true && !isAttentive(watch)) isTurning = true
      }
    }
    if (isTurning) this.seatAttentive()
    return this.violations.length > before
  }

  /** A node has changed while nobody looks. */
  missed(host: Host): void {
    const view = this.views[host.index]
    // Where nobody judges, as in a copy of a run, there are no views.
    if (view === undefined) return
    for (const { monitor, isAttentive } of this.watches) if (isAttentive) monitor.missed?.(view)
  }

  /** A node has come or gone: who reads its kind reads others from now on. True when that violated something. */
  regrouped(host: Host, now: Micros, event: number): boolean {
    const before = this.violations.length
    const view = this.views[host.index]
    if (view === undefined) return false
    for (const watch of this.watches) {
      if (watch.violated || !watch.property.kinds.includes(view.kind)) continue
      const sentence = asked(watch, () => watch.monitor.regrouped?.(view, now) ?? null)
      if (sentence !== null) this.violate(watch, host.id, now, event, sentence)
    }
    this.seatAttentive()
    return this.violations.length > before
  }

  /** A handler threw. */
  crashed(host: Host, error: unknown, now: Micros, event: number): void {
    const known = this.violations.some(({ property }) => property === noCrash.name)
    if (!this.crashExpected) this.stopped = true
    if (known) return
    for (const watch of this.watches) if (watch.property.name === noCrash.name) watch.violated = true
    const { message, stack } = describeCrash(host.id, host.spec.kind, error)
    const hint = isOfFrozen(message)
      ? ' (messages may be frozen, and entries of persistent fields: change a copy, such as [...entries])'
      : ''
    this.violations.push({
      property: noCrash.name,
      node: host.id,
      at: now,
      event,
      message: message + hint,
      ...(stack !== undefined && { stack }),
    })
  }

  /** All nodes have booted. */
  started(): void {
    for (const watch of this.watches) asked(watch, () => watch.monitor.started?.())
    this.seatAttentive()
  }

  healed(now: Micros, event: number): void {
    for (const watch of this.watches) {
      if (watch.violated) continue
      const sentence = asked(watch, () => watch.monitor.healed?.(now) ?? null)
      if (sentence !== null) this.violate(watch, null, now, event, sentence)
    }
    this.seatAttentive()
  }

  /** The run is over; what judges the whole of it is only asked of a complete one. */
  end(ending: Ending, event: number): void {
    for (const watch of this.watches) {
      if (watch.violated || (ending.isCutShort && needsWholeRun.has(watch.property.type))) continue
      if (this.stopped && watch.property.type !== 'sometimes') continue
      const sentence = asked(watch, () => watch.monitor.ended?.(ending) ?? null)
      if (sentence === undecided) this.undecided = true
      else if (sentence !== null) {
        const { monitor } = watch
        const explain = monitor.explained && (() => asked(watch, () => monitor.explained!()))
        this.violate(watch, null, ending.at, event, sentence, explain)
      }
    }
  }

  /** @param events how many events were handled: each might have thrown. */
  report(events: number): PropertyReport[] {
    return this.watches.map(({ property, monitor, spared, violated }) => {
      const measured = monitor.measured?.()
      return {
        name: property.name,
        type: property.type,
        violated,
        exercised: property.name === noCrash.name ? events : monitor.exercised() + spared,
        ...(measured && { measured }),
      }
    })
  }

  /** Finds out anew to whom changes are shown. */
  private seatAttentive(): void {
    for (const watch of this.watches) watch.isAttentive = isAttentive(watch)
    for (const audience of this.audiences)
      audience.isAttentive = audience.watches.some((watch) => watch.isAttentive)
    for (const { host, audiences, news } of this.views) host.news = newsFor(audiences, news)
  }

  private violate(
    watch: Watch,
    node: string | null,
    at: Micros,
    event: number,
    sentence: string,
    explain?: () => string,
  ): void {
    watch.violated = true
    if (!watch.expected) this.stopped = true
    const message = sentence === '' ? `${watch.property.name} does not hold` : sentence
    const violation = { property: watch.property.name, node, at, event, message }
    this.violations.push(explain === undefined ? violation : withMessageLater(violation, explain))
  }
}

/** What a part of a run says nothing of. */
const needsWholeRun: ReadonlySet<Property['type']> = new Set(['eventually', 'distribution'])

function audiencesOf(kind: string, watches: readonly Watch[]): Audience[] {
  const interested = watches.filter(
    ({ property, monitor }) => monitor.changed && property.kinds.includes(kind),
  )
  return mapped([...new Set(mapped(interested, ({ property }) => property.news))], (news) => ({
    watches: interested.filter(({ property }) => property.news === news),
    newsOf: news ?? null,
    isAttentive: true,
  }))
}

/** What the attentive ones read of a node; everything where they read different things, and `null` where there are none. */
function newsFor(audiences: readonly Audience[], news: readonly News[]): News | null {
  let asked: News | null = null
  for (let i = 0; i < audiences.length; i++)
    if (audiences[i]!.isAttentive) asked = asked === null ? news[i]! : everything
  return asked
}

/** Whether changes can tell a property anything. */
function isAttentive({ violated, monitor }: Watch): boolean {
  return !violated && (monitor.isAttentive === undefined || monitor.isAttentive())
}

function show(view: HostView, watch: Watch, now: Micros): string | null {
  try {
    return watch.monitor.changed!(view, now)
  } catch (error) {
    throw thrown(watch, error)
  }
}

/** What the property says. @throws UsageError, naming it, when it throws instead. */
function asked<Said>(watch: Watch, ask: () => Said): Said {
  try {
    return ask()
  } catch (error) {
    throw thrown(watch, error)
  }
}

function thrown({ property }: Watch, error: unknown): UsageError {
  if (error instanceof UsageError) return error
  return new UsageError(
    `Expected the property '${property.name}' to answer for every state, but it threw ${String(error)}; states can be anything a handler leaves, and nodes that are down count with what a restart would begin with.`,
    { cause: error },
  )
}

/** A node as properties may see it, and who wants to. */
class HostView {
  readonly id: string
  readonly index: number
  readonly kind: string
  readonly host: Host
  audiences: readonly Audience[] = []
  /** What is new of it to each audience. */
  news: readonly News[] = []

  constructor(host: Host) {
    this.host = host
    this.id = host.id
    this.index = host.index
    this.kind = host.spec.kind
  }

  get up(): boolean {
    return this.host.up
  }

  get isThere(): boolean {
    return this.host.isThere
  }

  get state(): unknown {
    return this.host.state
  }
}
