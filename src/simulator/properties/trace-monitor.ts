import type { Delivery, Output, Send } from '../node/effects.ts'
import type { Monitor } from './property.ts'

/** A monitor that also receives outputs, and sent and delivered messages. */
export interface TraceMonitor extends Monitor {
  /** The memory of a `traceProperty`. */
  readonly memory?: unknown
  onOutput?(output: Output): string | null
  onSend?(send: Send): string | null
  onDeliver?(delivery: Delivery): string | null
}
