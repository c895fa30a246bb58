/**
 * Sequences of faults, for bugs that need a second fault during the reaction to the first.
 * Independent random faults rarely line up like that. A sequence starts at a random send, whose
 * sender becomes its subject. Each stage injects faults, and says which later send starts the next
 * stage. One sequence runs at a time, and none knows anything about the protocol.
 */

import { delayMessages } from '../../simulator/faults/delay.ts'
import { clockDrift, crash, type Fault, partition, pause } from '../../simulator/faults/fault.ts'
import { drawLogUniform } from '../../simulator/faults/generator.ts'
import { type FaultTrigger, faultTrigger } from '../../simulator/faults/trigger.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { without } from '../problems/node-lists.ts'

type FaultKind = 'crashes' | 'pauses' | 'partitions' | 'delays' | 'duplicates' | 'clockDrift'

export interface SequenceSettings {
  /** The nodes under test. */
  readonly targets: readonly NodeId[]
  /** Those among them that may crash. */
  readonly crashTargets: readonly NodeId[]
  /** The protocol's longest timeout in µs. */
  readonly timeout: Micros
  /** The greatest clock drift, in parts per million. */
  readonly drift: number
  isTolerated(kind: FaultKind): boolean
}

interface StageContext extends SequenceSettings {
  /** The node whose send started the sequence. */
  readonly subject: NodeId
  /** The targets other than the subject. */
  readonly others: readonly NodeId[]
  /** The node whose send started this stage. */
  readonly sender: NodeId
  readonly random: Random
}

/** Which send starts a stage. */
interface Cue {
  /** Sends during this many µs are ignored. */
  readonly wait?: Micros
  /** Then this many more are ignored. All sends of one handler count as one. */
  readonly skip?: number
  /** Only this node's sends count. */
  readonly from?: NodeId
}

/** Without `next`, the sequence ends. */
type Stage = (context: StageContext) => { readonly faults: Fault[]; readonly next?: Cue }

interface Sequence {
  /** The kinds of fault that the protocol must tolerate for this sequence to apply. */
  readonly needs: readonly FaultKind[]
  readonly stages: readonly Stage[]
}

function crashAll(nodes: readonly NodeId[], context: StageContext, drawDowntime: () => Micros) {
  const victims = nodes.filter((id) => context.crashTargets.includes(id))
  return victims.map((id) => crash(id, { lasts: drawDowntime() }))
}

/**
 * Crashes the sender for long enough that others time out. The next stage is a few sends later.
 * @param totalFailurePercent The probability that all nodes crash instead.
 */
function createCrashStage(totalFailurePercent: number): Stage {
  return (context) => {
    const { sender, targets, random, timeout } = context
    const victims = random.int(1, 100) <= totalFailurePercent ? targets : [sender]
    return {
      faults: crashAll(victims, context, () => random.int(timeout, 3 * timeout)),
      next: { skip: drawLogUniform(random, 1, 7) - 1 },
    }
  }
}

const sequences: readonly Sequence[] = [
  // Cascading crashes: a node that reacts to a crash crashes too.
  { needs: ['crashes'], stages: [0, 20, 70].map(createCrashStage) },
  // A node freezes in the middle of an exchange. The others move on, and restart just before its
  // outdated messages arrive, so that only what they have persisted can reject those.
  {
    needs: ['pauses', 'crashes'],
    stages: [
      ({ subject, random, timeout }) => ({
        faults: [pause(subject, { lasts: random.int(timeout, 3 * timeout) })],
        next: { wait: timeout, from: subject },
      }),
      (context) => ({ faults: crashAll(context.others, context, () => 1) }),
    ],
  },
  // A node is cut off while its clock is as slow, and all others are as fast, as they may be.
  {
    needs: ['clockDrift', 'partitions'],
    stages: [
      ({ subject, others, drift, timeout }) => {
        const duration = { lasts: 2 * timeout }
        return {
          faults: [
            partition([[subject], others], duration),
            clockDrift(subject, -drift, duration),
            ...others.map((id) => clockDrift(id, drift, duration)),
          ],
        }
      },
    ],
  },
  // A node restarts, and may regain its role. Then copies of the messages that it sent before the
  // restart arrive, it gets the replies to them, and it is cut off.
  {
    needs: ['delays', 'duplicates', 'crashes', 'partitions'],
    stages: [
      ({ subject, timeout }) => {
        const lasts = timeout >> 2
        return {
          faults: [delayMessages({ from: [subject], by: 2 * timeout, duplicate: true, lasts })],
          next: { wait: lasts },
        }
      },
      (context) => ({
        faults: crashAll([context.subject], context, () => 1),
        next: { wait: Math.ceil(2.1 * context.timeout) },
      }),
      ({ subject, others, timeout }) => ({
        faults: [partition([[subject], others], { lasts: 3 * timeout })],
      }),
    ],
  },
]

/** How far the run has come in its sequence. */
interface Progress {
  /** An index into the tolerated sequences. A run repeats one of them. */
  readonly sequence: number
  stage: number
  subject: NodeId
  /** The cue for the stage, with its wait as a time in µs. */
  notBefore: Micros
  skip: number
  from: NodeId | undefined
  /** The sender and time of the latest send that was counted. */
  latestSend: string
}

/** A sequence starts within this many sends, with a preference for the first ones. */
const startSendsMax = 63

/** Whether a protocol tolerates all faults of at least one sequence. */
export function toleratesSomeSequence(isTolerated: SequenceSettings['isTolerated']): boolean {
  return sequences.some(({ needs }) => needs.every(isTolerated))
}

/** Creates a fault source that draws one tolerated sequence per run, and repeats it. */
export function createFaultSequences(settings: SequenceSettings): FaultTrigger {
  const { targets, timeout, isTolerated } = settings
  const tolerated = sequences.filter(({ needs }) => needs.every(isTolerated))
  const drawSkip = (random: Random) => drawLogUniform(random, 1, startSendsMax) - 1
  return faultTrigger('a sequence of faults', {
    onSend({ from: sender, at }, { random, memory }) {
      if (!targets.includes(sender)) return null
      memory.progress ??= {
        sequence: random.int(0, tolerated.length - 1),
        stage: 0,
        subject: sender,
        notBefore: 0,
        skip: drawSkip(random),
        from: undefined,
        latestSend: '',
      } satisfies Progress
      const progress = memory.progress as Progress
      if (at < progress.notBefore || sender !== (progress.from ?? sender)) return null
      const send = `${sender} ${at}`
      if (send === progress.latestSend) return null
      progress.latestSend = send
      if (progress.skip-- > 0) return null

      if (progress.stage === 0) progress.subject = sender
      const { subject, stage } = progress
      const { stages } = tolerated[progress.sequence]!
      const others = without(targets, subject)
      const { faults, next } = stages[stage]!({ ...settings, subject, others, sender, random })
      const isOver = next === undefined || stage === stages.length - 1
      const cue = isOver ? { wait: 3 * timeout, skip: drawSkip(random) } : next
      progress.stage = isOver ? 0 : stage + 1
      progress.notBefore = at + (cue.wait ?? 0)
      progress.skip = cue.skip ?? 0
      progress.from = cue.from
      return faults
    },
  })
}
