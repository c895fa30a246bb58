/**
 * Plays the coordinator and the other participants of one real participant. It keeps its own copy
 * of the database and the locks, against which it checks every vote, decision and output.
 */
import {
  crash,
  type Micros,
  ms,
  type NodeId,
  type Output,
  type ScriptContext,
  type ScriptWait,
  type Send,
} from 'lightcone'
import type { Decision } from '../starter/messages.ts'
import type { Accounts, Bank, BankWork } from './bank.ts'
import { fillingTimeMax, formatData, isSameData, limits, manyTransactions } from './setup.ts'

export interface Transaction {
  readonly id: string
  readonly work: BankWork
  /** What each scripted node answers to a query. The others stay silent. */
  readonly known: Map<NodeId, Decision>
  /** The latest vote of the real participant. */
  vote: 'yes' | 'no' | null
  /** The decision that has been sent to the real participant. */
  told: Decision | null
  /** Whether it has told another participant to abort before it had voted yes. */
  hasRefused: boolean
  /** The scripted participants that it has told a decision. */
  readonly informed: Set<NodeId>
  readonly outputs: Set<'prepared' | 'decided'>
}

export interface Sites {
  /** The real participant. */
  readonly subject: NodeId
  /** The other participants of every transaction. */
  readonly peers: readonly [NodeId, NodeId]
  /** Takes part in no transaction, so it answers every query with abort. */
  readonly outsider: NodeId
}

/** How often outputs are checked while no message arrives. */
const pollInterval = ms(100)

export class ScriptedCoordinator {
  private readonly ctx: ScriptContext
  private readonly sites: Sites
  private readonly bank: Bank
  private readonly database: Accounts
  private readonly transactions = new Map<string, Transaction>()
  private checkedOutputs = 0

  constructor(ctx: ScriptContext, sites: Sites, bank: Bank) {
    this.ctx = ctx
    this.sites = sites
    this.bank = bank
    this.database = bank.initial()
  }

  /** Creates a transaction without sending anything. Ids start with `prefix`, which orders them. */
  create(add: BankWork['add'], prefix = 'm'): Transaction {
    const number = this.transactions.size + 1
    const transaction: Transaction = {
      id: `${prefix}-${this.sites.outsider}-${number}`,
      work: { id: `r${number}`, add },
      known: new Map(),
      vote: null,
      told: null,
      hasRefused: false,
      informed: new Set(),
      outputs: new Set(),
    }
    this.transactions.set(transaction.id, transaction)
    return transaction
  }

  sendPrepare({ id, work }: Transaction): void {
    const { subject, peers } = this.sites
    const participants = [peers[0], subject, peers[1]]
    this.ctx.send('coordinator', { type: 'prepare', transaction: id, work, participants })
  }

  sendQuery(from: NodeId, { id }: Transaction): void {
    this.ctx.send(from, { type: 'query', transaction: id })
  }

  /** Sends the decision from `from`, which from now on also answers queries with it. */
  sendDecision(transaction: Transaction, decision: Decision, from = 'coordinator'): void {
    this.recordTold(transaction, decision)
    transaction.known.set(from, decision)
    this.ctx.send(from, { type: 'decision', transaction: transaction.id, decision })
  }

  /** Prepares a transaction without a lock conflict, and returns at the instant of the vote. */
  *prepare(add: BankWork['add']): ScriptWait<Transaction> {
    const transaction = this.create(add)
    const expected = this.bank.canPromise(this.database, transaction.work) ? 'yes' : 'no'
    this.sendPrepare(transaction)
    yield* this.expect(transaction, 'a vote', () => transaction.vote !== null)
    const problem = 'it votes no, although it can do the work and no lock is taken (AC4)'
    this.check(transaction, transaction.vote === expected, problem)
    return transaction
  }

  /** Sends a decision, and waits until the participant has carried it out. */
  *finish(transaction: Transaction, decision: Decision): ScriptWait<void> {
    this.sendDecision(transaction, decision)
    if (transaction.vote === 'yes') yield* this.expectDecided(transaction)
  }

  *expectDecided(transaction: Transaction, within = limits.response): ScriptWait<void> {
    const { outputs } = transaction
    yield* this.expect(transaction, "the output 'decided'", () => outputs.has('decided'), within)
    this.check(transaction, outputs.has('prepared'), "the output 'prepared' is missing")
    // The output may precede the release of the locks.
    yield* this.serve(limits.response)
  }

  /** Runs many transactions that need no lock, most of which commit. */
  *runManyTransactions(): ScriptWait<void> {
    for (let count = 0; count < manyTransactions && this.ctx.now < fillingTimeMax; count++) {
      const transaction = yield* this.prepare({})
      this.sendDecision(transaction, count % 16 === 0 ? 'abort' : 'commit')
      const isDecided = () => transaction.outputs.has('decided')
      yield* this.expect(transaction, "the output 'decided'", isDecided)
    }
  }

  /** Commits a transaction on the accounts, which shows their balances and that they are free. */
  *audit(accounts: readonly string[]): ScriptWait<void> {
    const transaction = yield* this.prepare(Object.fromEntries(accounts.map((name) => [name, 1])))
    yield* this.finish(transaction, 'commit')
  }

  /** Crashes the participant now, and returns when it has restarted. */
  *restart(): ScriptWait<void> {
    this.ctx.inject(crash(this.sites.subject, { lasts: ms(20) }))
    yield* this.serve(ms(21))
  }

  /** Answers queries for `duration` µs, or until `isDone`. Returns whether it is done. */
  *serve(duration: Micros, isDone = () => false): ScriptWait<boolean> {
    const { ctx } = this
    const end = ctx.now + duration
    while (!isDone()) {
      const within = Math.min(pollInterval, end - ctx.now)
      const send = yield* ctx.receive(() => true, { within })
      while (this.checkedOutputs < ctx.outputs.length)
        this.handleOutput(ctx.outputs[this.checkedOutputs++]!)
      if (send !== null) this.handle(send)
      else if (ctx.now >= end) return isDone()
    }
    return true
  }

  /** Serves until `isDone`, and fails with `expectation` if that takes longer than `within`. */
  *expect(
    transaction: Transaction,
    expectation: string,
    isDone: () => boolean,
    within = limits.response,
  ): ScriptWait<void> {
    const message = `expected ${expectation} within ${within / ms(1_000)} s`
    this.check(transaction, yield* this.serve(within, isDone), message)
  }

  private check({ id }: Transaction, condition: boolean, message: string): void {
    this.ctx.check(condition, `${this.sites.subject}, transaction ${id}: ${message}`)
  }

  private find({ type, transaction: id }: Send['message']): Transaction {
    const transaction = this.transactions.get(id as string)
    this.ctx.check(transaction !== undefined, `'${type}' names the unknown transaction ${id}`)
    return transaction!
  }

  private recordTold(transaction: Transaction, decision: Decision): void {
    if (transaction.told === null && decision === 'commit')
      this.bank.apply(this.database, transaction.work)
    transaction.told = decision
  }

  private handle(send: Send): void {
    const { to, message } = send
    if (message.type === 'query') this.answerQuery(send)
    else if (message.type === 'decision') this.handleDecision(to, message)
    else if (message.type === 'vote' && to === 'coordinator') {
      this.handleVote(message)
      // A yes vote after the decision shows that its sender is uncertain.
      if (message.vote === 'yes') this.answerQuery(send)
    }
  }

  private answerQuery(query: Send): void {
    const transaction = this.find(query.message)
    const isOutsider = query.to === this.sites.outsider
    const decision = isOutsider ? 'abort' : transaction.known.get(query.to)
    if (decision === undefined) return
    if (!isOutsider) this.recordTold(transaction, decision)
    this.ctx.reply(query, { type: 'decision', transaction: transaction.id, decision })
  }

  private handleVote(message: Send['message']): void {
    const { bank, database } = this
    const { vote, result } = message
    const transaction = this.find(message)
    const check = (condition: boolean, problem: string) =>
      this.check(transaction, condition, `it votes ${vote}, ${problem}`)
    check(vote === 'yes' || vote === 'no', "which is neither 'yes' nor 'no'")
    check(vote === 'no' || !transaction.hasRefused, 'but it has told a peer to abort (AC1)')
    // The coordinator ignores votes once it has decided.
    if (transaction.told !== null) return
    check(vote === 'yes' || transaction.vote !== 'yes', 'but it had voted yes')
    transaction.vote = vote as 'yes' | 'no'
    if (vote === 'no') return
    const locks = bank.locks(transaction.work)
    for (const other of this.transactions.values()) {
      if (other === transaction || !isUncertain(other)) continue
      const shared = bank.locks(other.work).find((lock) => locks.includes(lock))
      check(shared === undefined, `but the undecided ${other.id} holds the lock ${shared}`)
    }
    check(bank.canPromise(database, transaction.work), 'but it cannot do the work')
    const expected = bank.read(database, transaction.work)
    check(
      isSameData(result, expected),
      `with the result ${formatData(result)}, but the commits so far give ${formatData(expected)}`,
    )
  }

  private handleDecision(to: NodeId, message: Send['message']): void {
    const transaction = this.find(message)
    this.checkDecision(transaction, message.decision, `it tells ${to} to`)
    transaction.informed.add(to)
    if (transaction.vote !== 'yes' && transaction.told === null) transaction.hasRefused = true
  }

  private handleOutput({ value }: Output): void {
    if (value.type !== 'prepared' && value.type !== 'decided') return
    const transaction = this.find(value)
    transaction.outputs.add(value.type)
    if (value.type === 'decided') this.checkDecision(transaction, value.decision, 'it decides to')
    else {
      const problem = `the output 'prepared' must have the work ${formatData(transaction.work)}`
      this.check(transaction, isSameData(value.work, transaction.work), problem)
    }
  }

  private checkDecision(transaction: Transaction, decision: unknown, action: string): void {
    const check = (condition: boolean, problem: string) =>
      this.check(transaction, condition, `${action} ${decision}, ${problem}`)
    const { told } = transaction
    check(!isUncertain(transaction), 'but it voted yes, and no node that knows has told it (§7.4)')
    if (told === null) check(decision === 'abort', 'but it has not voted yes (AC3)')
    else check(decision === told, `but the decision is ${told} (AC1)`)
  }
}

function isUncertain({ vote, told }: Transaction): boolean {
  return vote === 'yes' && told === null
}
