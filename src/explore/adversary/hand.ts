import type { NodeView, WatchedNodes } from '../../checkers/property.ts'
import {
  crash,
  type Fault,
  heal,
  partition,
  partitionOneWay,
  pause,
  restart,
  type TimedFault,
} from '../../faults/fault.ts'
import { inOrder, scaled } from '../../faults/generator.ts'
import { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import type { Plan } from '../../simulation/plan.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import { type Run, Simulation } from '../../simulation/simulation.ts'
import { kindsUnderTest, Lookout } from '../search/lookout.ts'
import type { GuidedRun, GuidedRunOptions } from './guided-run.ts'
import { KeptMessages } from './kept-messages.ts'
import { LoadedTimers } from './loaded-timers.ts'
import type { Blow, Repertoire } from './repertoire.ts'
import { type Temper, temperOf } from './temper.ts'

/** A game in which nothing new has happened for so many hundredths of the time for faults is over. */
const patience = 12

/** What an adversary means to do when a node brings news, as bits. */
const intentions = { strike: 1, release: 2 } as const

/** Who is down until another node is struck. */
interface Persecution extends TimedFault {
  readonly node: string
  readonly blow: Blow
}

/** The adversary's hand in one game: what it decides while the run is under way, and writes down. */
export class Hand implements GuidedRun {
  private readonly scenario: Scenario
  private readonly repertoire: Repertoire
  private readonly opening: Plan
  private readonly random: Random
  private readonly temper: Temper
  private readonly isRecorded: boolean
  private readonly nodes: readonly string[]
  private readonly messages: KeptMessages
  private readonly timers: LoadedTimers
  /** What was done to nodes and is over, or ends by itself. */
  private readonly faults: TimedFault[] = []
  /** Until when nodes are down, µs, by their names. */
  private readonly down = new Map<string, Micros>()
  private persecuted: Persecution | null = null
  private simulation: Simulation | null = null
  /** What to do at the next event of each node, by its index. */
  private readonly intents: Uint8Array
  private strikesLeft: number
  private latestNews: Micros = 0

  constructor(scenario: Scenario, repertoire: Repertoire, seed: string, isRecorded: boolean) {
    this.scenario = scenario
    this.repertoire = repertoire
    this.opening = repertoire.opening(seed)
    this.random = new Random(`${seed}/adversary`)
    this.temper = temperOf(this.random, repertoire)
    this.isRecorded = isRecorded
    this.strikesLeft = this.temper.strikes
    this.nodes = Object.keys(scenario.nodes)
    const isServer = this.nodes.map((id) => repertoire.servers.includes(id))
    this.intents = new Uint8Array(this.nodes.length)
    this.messages = new KeptMessages(isServer, this.random, this.temper)
    this.timers = new LoadedTimers(this.random, this.temper, isRecorded)
  }

  play(options: GuidedRunOptions): Run {
    const { opening, messages, timers, repertoire, temper, isRecorded } = this
    const simulation = new Simulation(this.scenario, {
      plan: opening,
      fates: messages,
      timers,
      watch: (nodes) => this.watch(nodes),
      messages: 'trusted',
      recordSent: isRecorded,
      ...options,
    })
    this.simulation = simulation
    const end = Math.floor((repertoire.end * temper.endsAfter) / 100)
    const longestWait = Math.ceil((repertoire.end * patience) / 100)
    while (simulation.now < end && simulation.violations.length === 0) {
      const before = simulation.now
      if (before - this.latestNews > longestWait) break
      simulation.runUntil(Math.min(end, this.latestNews + longestWait + 1))
      if (simulation.now === before) break
    }
    return simulation.finish()
  }

  toPlan({ endedAt, sent = [] }: Run): Plan {
    const pins = this.messages.pins(sent, this.nodes)
    const { pins: timers } = this.timers
    const last = this.persecuted === null ? [] : [{ at: this.persecuted.at, fault: this.persecuted.fault }]
    return {
      ...this.opening,
      faults: inOrder([...this.opening.faults, ...this.faults, ...last]),
      until: endedAt,
      ...(pins.length > 0 && { pins }),
      ...(timers.length > 0 && { timers }),
    }
  }

  private watch(nodes: WatchedNodes): (node: NodeView, now: Micros) => void {
    const kinds = kindsUnderTest(this.scenario)
    const lookout = new Lookout(nodes, kinds, this.scenario.abstract)
    const isWatched = nodes.map(({ kind }) => kinds.includes(kind))
    return (node, now) => {
      if (isWatched[node.index]) this.answer(node, now, lookout)
    }
  }

  /** A server has run, crashed or started. */
  private answer(node: NodeView, now: Micros, lookout: Lookout): void {
    const { random, temper, intents } = this
    const intent = intents[node.index]!
    const next = this.nextIntent()
    intents[node.index] = next
    // To know whether an event brings news, one has to have looked after the one before: most are spared both.
    const isNews = intent + next > 0 && lookout.isNews(node)
    if (isNews) {
      this.latestNews = now
      if ((intent & intentions.release) !== 0) this.release(node.index, now)
    }
    const strikes =
      (isNews && (intent & intentions.strike) !== 0) ||
      (temper.atAnythingOneIn > 0 && random.chance(1, temper.atAnythingOneIn))
    if (strikes && this.strikesLeft > 0) this.strikeSomebody(node, now)
  }

  /** What to do at a node's next event, if that brings news. */
  private nextIntent(): number {
    const { random, temper } = this
    const strike = random.chance(1, temper.atNewsOneIn) ? intentions.strike : 0
    const release = temper.keepsOneIn > 0 && random.chance(1, temper.releasesOneIn) ? intentions.release : 0
    return strike | release
  }

  private strikeSomebody(node: NodeView, now: Micros): void {
    const { random, temper, messages, repertoire } = this
    this.strikesLeft--
    const victim = random.chance(temper.atBusiest, 100)
      ? this.nodes[messages.busiest()]!
      : random.chance(1, 4)
        ? random.pick(repertoire.servers)
        : node.id
    messages.forgetBusy()
    const blow = random.pick(temper.blows)
    if (!repertoire.victims[blow].includes(victim)) return
    if (temper.lastFor === null) this.persecute(victim, blow, now)
    else this.fell(victim, blow, now, scaled(random, ...temper.lastFor))
  }

  private release(to: number, now: Micros): void {
    const delay = this.random.int(1, 4 * this.repertoire.hop)
    const message = this.messages.take(to, now + delay)
    if (message !== null) this.simulation!.deliverLater(delay, message)
  }

  /** Strikes another node than before, which comes back. */
  private persecute(node: string, blow: Blow, now: Micros): void {
    const before = this.persecuted
    if (before !== null) {
      if (before.node === node || before.at > now) return
      this.strike(now + 1, before.blow === 'crash' ? restart(before.node) : heal())
      this.faults.push({ at: before.at, fault: { ...before.fault, lasts: now + 1 - before.at } as Fault })
    }
    const at = now + 2
    const fault = this.faultOf(node, blow)
    this.persecuted = { node, blow, at, fault }
    this.strike(at, fault)
  }

  /** Strikes a node for a while, unless too many are down. */
  private fell(node: string, blow: Blow, now: Micros, lasts: Micros): void {
    const { down, repertoire } = this
    for (const [other, until] of down) if (until < now) down.delete(other)
    if (down.has(node) || down.size >= repertoire.mostDown) return
    down.set(node, now + 1 + lasts)
    const fault = { ...this.faultOf(node, blow), lasts } as Fault
    this.faults.push({ at: now + 1, fault })
    this.strike(now + 1, fault)
  }

  private faultOf(node: string, blow: Blow): Fault {
    const others = this.repertoire.servers.filter((other) => other !== node)
    switch (blow) {
      case 'crash':
        return crash(node)
      case 'pause':
        return pause(node)
      case 'cut':
        return partition([[node], others])
      case 'cut one way':
        return this.random.chance(1, 2) ? partitionOneWay([node], others) : partitionOneWay(others, [node])
      default:
        return blow satisfies never
    }
  }

  private strike(at: Micros, fault: Fault): void {
    this.simulation!.strikeLater(at - this.simulation!.now, fault)
  }
}
