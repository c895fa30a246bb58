import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import type { SendArguments } from '../../simulator/simulation/interceptor.ts'

/** The side effects of an event that influence the rest of the run's random draws. */
interface RecordedEffects {
  readonly sent: SendArguments[]
  /** The node's random streams afterwards. */
  readonly streams: readonly object[]
}

/**
 * Replays the side effects of events that are suppressed in reruns, to test whether a failure needs
 * them. A Node.js program's state cannot be rolled back, so the program never sees a suppressed
 * event. This class repeats the sends and random draws that it made for that event in the first
 * run.
 */
export class EffectReplayer {
  private readonly effectsByEvent = new Map<string, RecordedEffects>()
  private currentSends: SendArguments[] | null = null
  private isRecordingDone = false

  /** Marks the end of a run. Only the first run is recorded. */
  finish(): void {
    this.isRecordingDone = true
  }

  recordSend(send: SendArguments): void {
    this.currentSends?.push(send)
  }

  /** Runs an event's handler (`body`), and records its effects or, if suppressed, repeats them. */
  handle<Result>(
    instance: NodeInstance,
    eventName: string,
    isSuppressed: boolean,
    body: () => Result,
  ): Result {
    const streams = [instance.ctx.random, instance.disk.random]
    const effects = this.effectsByEvent.get(eventName)
    this.currentSends = this.isRecordingDone ? null : []
    // `unheard` runs `body` without passing the event on to the program.
    const result = isSuppressed ? instance.spec.definition.unheard!(body) : body()
    if (this.currentSends !== null)
      this.effectsByEvent.set(eventName, {
        sent: this.currentSends,
        streams: streams.map((stream) => ({ ...stream })),
      })
    this.currentSends = null
    if (effects === undefined) return result
    // Skip connections: they have their own random streams, and may not exist in this run.
    for (const [, to, ...rest] of isSuppressed ? effects.sent : [])
      if (to in instance.environment.nodes) instance.environment.send(instance, to, ...rest)
    for (const [index, stream] of streams.entries()) Object.assign(stream, effects.streams[index])
    return result
  }
}
