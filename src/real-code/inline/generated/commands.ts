import { isObject } from '../../../simulator/data/kind.ts'

/** What `fc.commands` wraps around each command. */
export interface CommandWrapper {
  readonly cmd: object
  hasRan: boolean
  run(model: unknown, real: unknown): unknown
  clone(): CommandWrapper
}

export function isCommand(item: unknown): item is CommandWrapper {
  return isObject(item) && 'cmd' in item && 'hasRan' in item && 'run' in item
}

/** Whether a value is one of `fc.commands`. */
export function isCommandList(value: unknown): value is Iterable<CommandWrapper> {
  return isObject(value) && 'metadataForReplay' in value && Symbol.iterator in value
}
