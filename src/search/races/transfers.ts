// A transfer is one request or reply of a run. Each has at most one cause, so they form a forest, in
// which a path is roughly one task of the program. Hashes identify a transfer across runs.

import type { CallFault, CallPhase } from '../../simulator/faults/fault.ts'
import { mix } from '../../simulator/kernel/mix.ts'
import { hashText } from '../../simulator/kernel/text-hash.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Call, CallPart } from '../../simulator/trace/calls/call.ts'
import { identifyLink } from '../systematic/call-sites.ts'
import { generalizeKey, isProbablyRead, listKeys, summarizeContents } from './call-contents.ts'

/** A loop of polls is recognized if two iterations have at most this many transfers. */
const loopLengthMax = 40

export class Transfer {
  readonly call: Call
  readonly phase: CallPhase
  readonly part: CallPart
  readonly recipient: string
  readonly keys: readonly string[]
  readonly isRead: boolean
  /** The transfer whose arrival or loss led to this one. */
  readonly cause: Transfer | undefined
  /** Equal for transfers that the same code probably sends. */
  readonly site: number
  /** Equal for those that also have the same arguments and result. */
  readonly contents: number
  /** Also covers the contents of the two nearest causes. */
  readonly context: number
  /** Also covers those of all causes, but only two iterations of a loop. */
  readonly history: number
  /** Its position in the order of arrival; −1 if it never arrived. */
  arrival = -1
  /** Its position in a preorder of the forest, where its descendants follow it. */
  preorder = 0
  descendantCount = 0
  private readonly path: number

  /** @param request Given for a reply. */
  constructor(call: Call, cause: Transfer | undefined, request?: Transfer) {
    this.call = call
    this.cause = cause
    this.phase = request ? 'reply' : 'request'
    this.part = call[this.phase]!
    this.recipient = request ? call.from : call.to
    this.keys = request?.keys ?? listKeys(call)
    this.isRead = request?.isRead ?? isProbablyRead(call)
    const site = request
      ? mix(request.site)
      : hashText(
          `${identifyLink(call)} ${call.name} ${call.variant} ${generalizeKey(this.keys[0] ?? '')}`,
        )
    // A retry or an undo is other code than the first attempt.
    this.site = cause?.isLost ? combineHashes(site, cause.site) : site
    const text = `${this.recipient} ${this.isLost} ${summarizeContents(this.part)}`
    this.contents = combineHashes(request?.contents ?? site, hashText(text))
    this.context = combineHashes(
      cause?.cause?.contents ?? 0,
      combineHashes(cause?.contents ?? 0, this.contents),
    )
    const path = cause?.path ?? 0
    this.path = this.countRepetitions() > 1 ? path : combineHashes(path, this.contents)
    this.history = combineHashes(this.path, this.contents)
  }

  get isLost(): boolean {
    return this.part.deliveredIn === null
  }

  /** In µs. */
  get arrivedAt(): Micros {
    return this.part.deliveredAt ?? Infinity
  }

  /** Whether `other` is this transfer, or one of its direct or indirect effects. */
  leadsTo(other: Transfer): boolean {
    return this.preorder <= other.preorder && other.preorder <= this.preorder + this.descendantCount
  }

  isTargetOf({ from, to, name, nth, phase }: CallFault): boolean {
    const { call } = this
    return (
      nth === call.nth &&
      name === call.name &&
      phase === this.phase &&
      from === call.from &&
      to === call.to
    )
  }

  private countRepetitions(): number {
    let count = 0
    let earlier = this.cause
    for (let distance = 0; earlier && distance < loopLengthMax; distance++) {
      if (earlier.contents === this.contents) count++
      earlier = earlier.cause
    }
    return count
  }
}

export interface RunTransfers {
  /** In the order of sending. */
  readonly sent: readonly Transfer[]
  /** In the order of arrival. */
  readonly arrived: readonly Transfer[]
}

/** @param calls Those of a run with `recordCalls: 'with-causes'`. */
export function listTransfers(calls: readonly Call[]): RunTransfers {
  const callsBySequence: Call[] = []
  for (const call of calls) {
    callsBySequence[call.request.sequence] = call
    if (call.reply) callsBySequence[call.reply.sequence] = call
  }
  const bySequence = new Map<number | undefined, Transfer>()
  for (const [sequence, call] of callsBySequence.entries()) {
    if (call === undefined) continue
    const request = bySequence.get(call.request.sequence)
    const { causedBy } = request ? call.reply! : call.request
    bySequence.set(sequence, new Transfer(call, bySequence.get(causedBy), request))
  }
  const sent = [...bySequence.values()]
  numberInPreorder(sent)
  const arrived = sent
    .filter(({ isLost }) => !isLost)
    .sort((a, b) => a.part.deliveredIn! - b.part.deliveredIn!)
  for (const [position, transfer] of arrived.entries()) transfer.arrival = position
  return { sent, arrived }
}

/** @param sent Each comes after its cause. */
function numberInPreorder(sent: readonly Transfer[]): void {
  for (const { cause, descendantCount } of sent.toReversed())
    if (cause) cause.descendantCount += descendantCount + 1
  const nextPositions = new Map<Transfer | undefined, number>()
  for (const transfer of sent) {
    const { cause, descendantCount } = transfer
    transfer.preorder = nextPositions.get(cause) ?? (cause ? cause.preorder + 1 : 0)
    nextPositions.set(cause, transfer.preorder + descendantCount + 1)
  }
}

export function combineHashes(first: number, second: number): number {
  return mix((mix(first + 1) + second) | 0) | 0
}
