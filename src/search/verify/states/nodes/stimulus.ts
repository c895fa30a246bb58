import { type Disconnected, getPeer } from '../../../../simulator/node/connection.ts'
import type { AnyMessage, NodeId } from '../../../../simulator/node/context.ts'
import type { NodeInput } from '../../../../simulator/node/step.ts'
import { completeFsync, type Files, isDiskTimer, writeBack, writeBackTimer } from './files.ts'
import type { Envelope } from './local-state.ts'
import { breakTimer } from './model-connections.ts'
import type { RecordingContext } from './recording-context.ts'
import { parseTimerLabel } from './timer-labels.ts'

/** The input to a node in one step. */
export type Stimulus = {
  /** The results of the step's choices (see `draws.ts`). By default, each has its first. */
  readonly results?: readonly number[]
} & (
  | { readonly type: 'boot' | 'crash' | 'tick' }
  | { readonly type: 'deliver'; readonly envelope: Envelope }
  /** A timeout, or a pseudo-timer for a disk event or a connection break. */
  | { readonly type: 'timer'; readonly label: string }
)

/**
 * Applies a stimulus to the node's connections, timers and files, and returns the input for its
 * handler, or `null` if none should run.
 * @param copy A private copy of the delivered message, if any.
 */
export function prepareInput(
  stimulus: Stimulus,
  copy: AnyMessage | undefined,
  ctx: RecordingContext,
  files: Files,
): NodeInput | null {
  const receive = (from: NodeId, message: AnyMessage, over = ''): NodeInput => {
    ctx.from = from
    ctx.connection = over
    return { type: 'message', name: message.type, message }
  }
  if (stimulus.type === 'deliver') {
    const { from, call = 0, over, brings = 'message' } = stimulus.envelope
    ctx.callId = call
    const message =
      brings === 'message' ? copy! : ctx.connections!.end(over!, (copy as Disconnected).reason)
    return receive(ctx.nodes[from]!, message, over)
  }
  if (stimulus.type !== 'timer') return { type: 'boot' }
  const { label } = stimulus
  // The key of a built-in timer is a connection or a file.
  const [name, key, keyType] = parseTimerLabel(label)
  if (name === breakTimer)
    return receive(
      getPeer(key, ctx.self),
      ctx.connections!.end(key, keyType === 'reset' ? keyType : 'timed out', keyType === 'reset'),
      key,
    )
  ctx.effects.timers.delete(label)
  if (!isDiskTimer(label))
    return { type: 'timeout', name, key: keyType === 'number' ? (Number(key) as never) : key }
  // A disk timer is either an fsync completing or a write-back: the OS flushing a file unasked.
  if (name !== writeBackTimer)
    return {
      type: 'synced',
      completion: completeFsync(files[key]!),
      synced: { file: key, ok: true },
    }
  writeBack(files[key]!)
  return null
}
