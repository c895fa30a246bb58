// A client without a workload sends key-value commands. Another state machine may ignore them all,
// and its properties then hold without having been tested.

import { emitDiagnostic } from '../../simulator/kernel/diagnostics.ts'
import { keyValueStore } from './machines/key-value-store.ts'
import type { StateMachine } from './state-machine.ts'

/** Known by identity, because a test may also generate key-value commands on purpose. */
export const defaultCommands: WeakSet<object> = new WeakSet()

/** Only warns, because a machine with another name may well accept key-value commands. */
export function warnOfDefaultCommand({ name }: StateMachine, command: unknown): void {
  if (name === keyValueStore.name || !defaultCommands.has(command as object)) return
  emitDiagnostic({
    code: 'suspicious-code',
    subject: 'default-workload',
    message: `a logClient has no workload, so it sends key-value commands to the machine '${name}'. Give it a workload with that machine's commands or, if it accepts these, workload: keyValueWorkload().`,
  })
}
