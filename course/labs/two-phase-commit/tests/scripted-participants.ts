/**
 * Plays the clients and participants of a real coordinator. The participants follow the protocol:
 * they vote when asked, query while uncertain and acknowledge every decision. Every message of the
 * coordinator is checked against the rules that hold for any design.
 */
import {
  crash,
  type Micros,
  ms,
  type NodeId,
  type ScriptContext,
  type ScriptWait,
  type Send,
} from 'lightcone'
import type { Decision, Message } from '../starter/messages.ts'
import { fillingTimeMax, formatData, isSameData, limits, manyTransactions } from './setup.ts'

/** A participant's answer to `prepare`. `none` stands for a vote that is lost every time. */
export type ScriptedVote = 'yes' | 'no' | 'none'

export interface Request {
  readonly client: NodeId
  readonly number: number
  /** Starts the messages of failed checks. */
  readonly description: string
  readonly votes: Record<NodeId, ScriptedVote>
  /** The delay of each participant's vote in µs; 0 if absent. */
  readonly delays: Readonly<Record<NodeId, Micros>>
  /** Normally one. A crash may abort it unnoticed, and a duplicate request then begin another. */
  readonly transactions: Transaction[]
  outcome: Decision | null
}

interface Transaction {
  readonly id: string
  readonly request: Request
  readonly preparedAt: Micros
  readonly yesVoters: Set<NodeId>
  /** The participants that have voted no or received a decision. */
  readonly certain: Set<NodeId>
  decision: Decision | null
}

const queryInterval = ms(200)

export class ScriptedParticipants {
  /** These neither receive nor send. */
  readonly unreachable = new Set<NodeId>()
  /** How many times each message is sent. */
  copies = 1
  private readonly ctx: ScriptContext
  private readonly requests: Request[] = []
  private readonly transactions = new Map<string, Transaction>()
  private readonly sent: { from: NodeId; message: Message; request: Request }[] = []
  private delayed: { at: Micros; send(): void }[] = []
  private nextQueryAt = queryInterval

  constructor(ctx: ScriptContext) {
    this.ctx = ctx
  }

  begin(client: NodeId, votes: Request['votes'], delays: Request['delays'] = {}): Request {
    const number = this.requests.filter((request) => request.client === client).length + 1
    const description = `request ${number} of ${client}, with the votes ${formatData(votes)}`
    const request = { client, number, description, votes, delays, transactions: [], outcome: null }
    this.requests.push(request)
    const shares = Object.keys(votes).map((id) => [id, createWork(request, id)])
    this.send(request, client, { type: 'begin', request: number, work: Object.fromEntries(shares) })
    return request
  }

  /** Plays the participants for `duration` µs, or until `isDone`. Returns whether it is done. */
  *serve(duration: Micros, isDone = () => false): ScriptWait<boolean> {
    const { ctx } = this
    const end = ctx.now + duration
    while (!isDone()) {
      const wakeAt = Math.min(end, this.nextQueryAt, ...this.delayed.map(({ at }) => at))
      const send = yield* ctx.receive(() => true, { within: Math.max(0, wakeAt - ctx.now) })
      if (send !== null) this.handle(send)
      else if (ctx.now >= end) return false
      const due = this.delayed.filter(({ at }) => at <= ctx.now)
      this.delayed = this.delayed.filter(({ at }) => at > ctx.now)
      for (const { send } of due) send()
      // A coordinator may abort when it is queried, so a healthy vote gets time to finish.
      if (ctx.now >= this.nextQueryAt) this.sendQueries(queryInterval)
    }
    return true
  }

  /** Serves until `isDone`, and fails with `expectation` if that takes longer than `within`. */
  *expect(request: Request, expectation: string, isDone: () => boolean, within = limits.response) {
    const message = `${expectation} within ${within / ms(1_000)} s`
    this.check(request, yield* this.serve(within, isDone), `expected ${message}`)
  }

  /** Expects that the client is told an outcome, and that no participant stays uncertain. */
  *expectOutcome(request: Request, decision?: Decision): ScriptWait<void> {
    yield* this.expect(request, 'an outcome for the client', () => request.outcome !== null)
    const isExpected = request.outcome === (decision ?? request.outcome)
    this.check(request, isExpected, `the outcome is ${request.outcome}, not ${decision} (AC4)`)
    yield* this.expectAllInformed(request)
  }

  *expectAllInformed(request: Request): ScriptWait<void> {
    const isInformed = () => request.transactions.every((each) => listUncertain(each).length === 0)
    const expectation = 'a decision for every participant that voted yes (AC5)'
    yield* this.expect(request, expectation, isInformed, limits.recovery)
  }

  /** Commits many requests of one client, at one participant. */
  *runManyTransactions(client: NodeId, participant: NodeId): ScriptWait<void> {
    for (let count = 0; count < manyTransactions && this.ctx.now < fillingTimeMax; count++)
      yield* this.expectOutcome(this.begin(client, { [participant]: 'yes' }), 'commit')
  }

  /** Crashes the coordinator now, and returns when it has restarted. */
  *restartCoordinator(): ScriptWait<void> {
    this.ctx.inject(crash('coordinator', { lasts: ms(20) }))
    yield* this.serve(ms(21))
  }

  /** Delivers a late copy of each earlier message of a type, about one request or about all. */
  repeat(type: Message['type'], about?: Request): void {
    for (const { from, message, request } of this.sent)
      if (message.type === type && request === (about ?? request)) this.ctx.send(from, message)
  }

  /** Lets uncertain participants ask about the transactions that are at least `ageMin` µs old. */
  sendQueries(ageMin: Micros = 0): void {
    this.nextQueryAt = this.ctx.now + queryInterval
    for (const transaction of this.transactions.values())
      if (this.ctx.now - transaction.preparedAt >= ageMin)
        for (const id of listUncertain(transaction))
          this.send(transaction.request, id, { type: 'query', transaction: transaction.id })
  }

  check(request: Request, condition: boolean, message: string): void {
    this.ctx.check(condition, `${request.description}: ${message}`)
  }

  private send(request: Request, from: NodeId, message: Message): void {
    if (this.unreachable.has(from)) return
    this.sent.push({ from, message, request })
    for (let copy = 0; copy < this.copies; copy++) this.ctx.send(from, message)
  }

  /** Unlike `send`, this also reaches a coordinator that waits in `ctx.call` or `ctx.gather`. */
  private reply(received: Send, message: Message): void {
    if (this.unreachable.has(received.to)) return
    for (let copy = 0; copy < this.copies; copy++) this.ctx.reply(received, message)
  }

  private handle(send: Send): void {
    const { to, message } = send
    if (message.type === 'prepare') this.handlePrepare(send)
    else if (message.type === 'decision') this.handleDecision(send)
    else if (message.type === 'outcome') this.handleOutcome(to, message)
  }

  private handlePrepare(prepare: Send): void {
    const { to } = prepare
    const { transaction: id, work, participants } = prepare.message
    this.ctx.check(typeof id === 'string', `the prepare to ${to} has no string in 'transaction'`)
    const request = this.requests.findLast(
      (each) => to in each.votes && isSameData(work, createWork(each, to)),
    )!
    const problem = `the work ${formatData(work)} is not ${to}'s share of any request`
    this.ctx.check(request !== undefined, problem)
    const expected = Object.keys(request.votes).sort()
    this.check(
      request,
      Array.isArray(participants) && isSameData([...participants].sort(), expected),
      `the prepare to ${to} must list the participants ${formatData(expected)}`,
    )
    const transaction = this.getTransaction(id as string, request)
    const send = () => this.vote(prepare, transaction)
    const delay = request.delays[to] ?? 0
    if (delay === 0) send()
    else this.delayed.push({ at: this.ctx.now + delay, send })
  }

  private getTransaction(id: string, request: Request): Transaction {
    let transaction = this.transactions.get(id)
    if (transaction === undefined) {
      transaction = {
        id,
        request,
        preparedAt: this.ctx.now,
        yesVoters: new Set(),
        certain: new Set(),
        decision: null,
      }
      this.transactions.set(id, transaction)
      request.transactions.push(transaction)
    }
    const problem = `the id ${id} already names ${transaction.request.description}`
    this.check(request, transaction.request === request, problem)
    return transaction
  }

  private vote(prepare: Send, { id, request, yesVoters, certain, decision }: Transaction): void {
    const voter = prepare.to
    if (request.votes[voter] === 'none' || this.unreachable.has(voter)) return
    if (certain.has(voter) && decision === 'commit') return
    const isYes = request.votes[voter] === 'yes' && !certain.has(voter)
    if (isYes) yesVoters.add(voter)
    else certain.add(voter)
    const message: Message = isYes
      ? { type: 'vote', transaction: id, vote: 'yes', result: createResult(request, voter) }
      : { type: 'vote', transaction: id, vote: 'no' }
    this.sent.push({ from: voter, message, request })
    this.reply(prepare, message)
  }

  private handleDecision(send: Send): void {
    const { to, message } = send
    const id = String(message.transaction)
    const transaction = this.transactions.get(id)
    // A coordinator that has forgotten a transaction may answer a late query with its presumption.
    // That is harmless only if the recipient already knows the decision.
    if (transaction !== undefined && to in transaction.request.votes)
      if (!transaction.certain.has(to)) {
        this.recordDecision(transaction, message.decision, to)
        if (!this.unreachable.has(to)) transaction.certain.add(to)
      }
    this.reply(send, { type: 'ack', transaction: id })
  }

  private handleOutcome(to: NodeId, { transaction: id, decision, results }: Send['message']): void {
    const transaction = this.transactions.get(String(id))
    // An abort may precede every prepare.
    const request = transaction?.request ?? this.requests.findLast(({ client }) => client === to)!
    this.ctx.check(request?.client === to, `the outcome of ${id} went to ${to}, not to its client`)
    if (transaction !== undefined) this.recordDecision(transaction, decision, to)
    else this.check(request, decision === 'abort', `no prepare named the transaction ${id}`)
    if (decision === 'abort') {
      const hasCommitted = request.transactions.some((each) => each.decision === 'commit')
      this.check(request, !hasCommitted, 'it committed, but the client is told abort (AC1)')
    } else if (request.outcome === null)
      for (const participant of Object.keys(request.votes))
        this.check(
          request,
          isSameData(Object(results)[participant], createResult(request, participant)),
          `the results ${formatData(results)} lack the result in ${participant}'s vote`,
        )
    request.outcome = decision as Decision
  }

  private recordDecision(transaction: Transaction, decision: unknown, recipient: NodeId): void {
    const { id, request, yesVoters } = transaction
    const check = (condition: boolean, problem: string) =>
      this.check(request, condition, `${recipient} is told to ${decision} ${id}, ${problem}`)
    check(decision === 'commit' || decision === 'abort', "which is neither 'commit' nor 'abort'")
    const earlier = transaction.decision ?? decision
    check(decision === earlier, `but the coordinator had announced ${earlier} (AC2)`)
    transaction.decision = decision as Decision
    if (decision === 'abort') return
    for (const participant of Object.keys(request.votes))
      check(yesVoters.has(participant), `but ${participant} has not voted yes (AC3)`)
    check(request.outcome !== 'abort', 'but the client was told that the request aborted')
    const commits = request.transactions.filter((each) => each.decision === 'commit')
    check(commits.length === 1, 'so the request commits twice')
  }
}

export function isDecided({ transactions }: Request): boolean {
  return transactions.some(({ decision }) => decision !== null)
}

export function countYesVotes({ transactions }: Request): number {
  return transactions[0]?.yesVoters.size ?? 0
}

function listUncertain({ yesVoters, certain }: Transaction): NodeId[] {
  return [...yesVoters].filter((id) => !certain.has(id))
}

function createWork({ client, number }: Request, participant: NodeId) {
  return { id: `${client}.${number}`, add: { [`${participant}-${client}`]: number } }
}

function createResult({ client, number }: Request, participant: NodeId) {
  return { [`${participant}-${client}`]: { balance: number } }
}
