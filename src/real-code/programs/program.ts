import { UsageError } from '../../simulator/kernel/errors.ts'
import type { NodeSpec } from '../../simulator/node/definition.ts'
import type { CreateFakeCaller } from '../shared/fakes/boundary.ts'
import { programHooks, type ScheduleCompilation } from '../shared/program-hooks.ts'
import { createLaunchConfig, isSignal, type ProgramOptions } from './launch.ts'
import { createProgramNode } from './program-node.ts'

/**
 * Defines a node that runs an unmodified Node.js program on virtual time, over the simulated
 * network and disk. Pass the result to properties as a node kind; they see the state that the
 * program exposes through `lightcone/probe`.
 * @param file a TypeScript or JavaScript file, relative to the calling file
 * @throws UsageError if the file is missing or does not compile, or an option is invalid.
 */
export function program<State extends object = Record<string, unknown>>(
  file: string | URL,
  options: ProgramOptions<State> = {},
): NodeSpec<State> {
  const create = (schedule?: ScheduleCompilation, createCaller?: CreateFakeCaller) =>
    createProgramNode(createLaunchConfig(file, options, program, schedule, createCaller))
  return (programHooks?.define(file, options, create) ?? create()) as NodeSpec<State>
}

/** A message that delivers a POSIX signal to a Node.js program. */
export interface Signal {
  readonly type: 'SIGNAL'
  readonly signal: string
}

/**
 * Creates the message with which another node signals a program:
 * `ctx.send('n1', signal('SIGTERM'))`.
 * @throws UsageError for an unknown signal.
 */
export function signal(name: string): Signal {
  if (!isSignal(name))
    throw new UsageError(
      `Expected a signal such as 'SIGTERM' or 'SIGKILL', got '${name}'; to stop a process for a while, use the fault pause.`,
    )
  return { type: 'SIGNAL', signal: name }
}
