/**
 * Tracks which objects a node does not own.
 *
 * The simulator passes messages by reference, so a node that mutates an object that it has sent, or
 * that other nodes also received, changes what they see. The same applies to options and module
 * constants stored in its state. The model checker keeps nodes separate and cannot model such a
 * change. Each state and message therefore lists its shared objects, and mutating one is an error.
 */
import { clone, cloneExactly } from '../../../../simulator/data/clone.ts'
import { isObject, listChildren } from '../../../../simulator/data/kind.ts'
import {
  checkGetter,
  describeHiddenParts,
  hasEvidentHiddenParts,
  listGetters,
} from './hidden-parts.ts'

/** The sharing information of a state or a message. */
export interface Sharing {
  /** The objects in it that others can reach too, outermost first; absent if there are none. */
  readonly shared?: readonly object[] | undefined
}

/** The most objects of earlier results that are remembered in order to detect module constants. */
const earlierObjectsMax = 50_000

/** The owner of an object that is reachable from several results. */
const multipleOwners = -1

const nothingShared: Sharing = { shared: undefined }

export class SharingAnalysis {
  /**
   * Objects that outlive handlers: options, operations, and those that were seen in two results.
   */
  readonly external = new Set<object>()
  /** The getters in options and operations, which are older than any state that they could capture. */
  private readonly inputGetters = new Set<object>()
  /**
   * The objects of earlier results. Handlers work on copies, so one of these can appear in a later
   * result only if it is external.
   */
  private readonly earlierObjects = new Set<object>()

  /** Whether a value has had a part that fingerprints omit; see `hidden-parts.ts`. */
  hasHiddenParts = false

  /** The function that copies a value for a node to mutate. */
  get clone() {
    return this.hasHiddenParts ? cloneExactly : clone
  }

  /**
   * Returns a suffix for a value's key, which is empty if it has no hidden parts.
   * @throws UsageError for a getter that a copy cannot follow.
   */
  findHiddenParts(value: unknown): string {
    const objects = [...collect(value, new Set())]
    const text = objects.map(describeHiddenParts).join('')
    if (text === '') return text
    this.hasHiddenParts = true
    for (const getter of listGetters(objects))
      if (!this.inputGetters.has(getter)) checkGetter(getter)
    return text
  }

  addExternal(value: unknown): void {
    collect(value, this.external)
    for (const getter of listGetters(collect(value, new Set()))) this.inputGetters.add(getter)
  }

  /** Remembers the objects of a state or a message that the search keeps. */
  rememberObjects(value: unknown): void {
    if (this.earlierObjects.size > earlierObjectsMax) this.earlierObjects.clear()
    collect(value, this.earlierObjects)
    this.findHiddenParts(value)
  }

  /**
   * Returns the shared objects in each result of one step: the state, and each message once per
   * recipient.
   *
   * @param inherited The objects that were shared before the step.
   */
  analyze(results: readonly unknown[], inherited: readonly object[]): Sharing[] {
    const owners = new Map<object, number>()
    for (const object of inherited) owners.set(object, multipleOwners)
    let isAnyShared = inherited.length > 0
    const visit = (value: unknown, owner: number): void => {
      if (!isObject(value)) return
      const before = owners.get(value)
      if (before === owner || before === multipleOwners) return
      const after = before !== undefined || this.isExternal(value) ? multipleOwners : owner
      owners.set(value, after)
      this.hasHiddenParts ||= hasEvidentHiddenParts(value)
      isAnyShared ||= after === multipleOwners
      for (const part of listChildren(value)) visit(part, after)
    }
    for (const [index, result] of results.entries()) visit(result, index)
    const findShared = (result: unknown): Sharing => {
      const shared: object[] = []
      for (const object of collect(result, new Set()))
        if (owners.get(object) === multipleOwners) shared.push(object)
      return shared.length === 0 ? nothingShared : { shared }
    }
    let sharing = nothingShared
    return results.map((result, index) => {
      // A broadcast repeats its message.
      if (isAnyShared && result !== results[index - 1]) sharing = findShared(result)
      return sharing
    })
  }

  private isExternal(object: object): boolean {
    if (this.earlierObjects.has(object)) this.external.add(object)
    // Frozen objects count too: writing to one throws in a run, but not on the checker's copy.
    return this.external.has(object) || Object.isFrozen(object)
  }
}

function collect(value: unknown, objects: Set<object>): Set<object> {
  if (!isObject(value) || objects.size === objects.add(value).size) return objects
  for (const part of listChildren(value)) collect(part, objects)
  return objects
}
