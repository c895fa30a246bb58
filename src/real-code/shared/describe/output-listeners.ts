import type { NodeEnvironment } from '../../../simulator/node/node-environment.ts'

/** Receives each line that a program of the run writes to its standard output or error. */
export const outputListeners = new WeakMap<NodeEnvironment, (node: string, line: string) => void>()
