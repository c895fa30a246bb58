import { getOrCreate, sortBy } from '../../data/collections.ts'
import { equal } from '../../data/equal.ts'
import type { UsageError } from '../../kernel/errors.ts'
import { ignore } from '../../node/ignore.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { createState } from '../../node/step.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { withPrinter } from '../simulated-console.ts'
import type { SimulationOptions } from '../simulation-options.ts'
import { AsyncWorkDetector } from './async-work.ts'
import { MutationFilter } from './mutation-filter.ts'
import {
  type Contents,
  createSharingError,
  findPath,
  hasChanged,
  readContents,
  readGraph,
} from './object-contents.ts'
import { OptionCaches } from './option-caches.ts'
import { SharedObjects, type SharingReport } from './shared-objects.ts'
import { SharingDetector } from './sharing-detector.ts'

/** The scenarios, identified by their nodes, whose first run has been checked. */
const checkedNodes = new WeakSet<Scenario['nodes']>()

/** Without this limit, the default check doubles the time of a run of 2 million flat messages. */
const firstRunFlatMessagesMax = 1_000

/** For a caller that chooses the checked runs itself. */
export function skipFirstRunCheck({ nodes }: Scenario): void {
  checkedNodes.add(nodes)
}

/** Finds mistakes that would void the verdict of a run: shared memory and asynchronous work. */
export class IsolationChecks {
  private readonly nodes: Scenario['nodes']
  private readonly constants: SharedConstants
  private readonly sharing: SharingDetector | null = null
  private readonly asyncWork = new AsyncWorkDetector()
  /** Real code may use promises, and only a checked run knows whose event it is handling. */
  private readonly hasRealCode: boolean
  /** Only for the checked runs of a campaign: a single run may mutate its options freely. */
  private readonly optionCaches: OptionCaches | null = null
  private readonly sharedObjects: SharedObjects | null = null
  private readonly filter: MutationFilter | null = null
  private readonly report: SharingReport | undefined

  /** @param declared The scenario before its parameters were drawn. */
  constructor(
    declared: Scenario,
    scenario: Scenario,
    instances: readonly NodeInstance[],
    recorder: RunRecorder,
    { messages = 'shared', freeze, interceptor, sharingReport }: SimulationOptions,
  ) {
    this.nodes = declared.nodes
    this.report = sharingReport
    const isFirst =
      messages === 'shared' && !freeze && !interceptor && !checkedNodes.has(this.nodes)
    if (isFirst || messages === 'checked') {
      const flatMessagesMax = isFirst ? firstRunFlatMessagesMax : Infinity
      this.sharing = new SharingDetector(instances, flatMessagesMax, () => {
        if (!this.hasRealCode) recorder.setMessageObserver(null)
      })
      recorder.setMessageObserver(this.sharing)
    } else if (sharingReport !== undefined) {
      this.filter = new MutationFilter(instances)
      recorder.setMessageObserver(this.filter)
    }
    this.constants = new SharedConstants(scenario, instances, this.sharing !== null)
    if (messages === 'checked') {
      this.optionCaches = new OptionCaches(declared, instances)
      this.sharedObjects = new SharedObjects(this.sharing!, this.constants.objects)
    }
    this.hasRealCode =
      instances.some(({ spec }) => spec.definition.isReal) ||
      Object.values(scenario.versions).some(({ definition }) => definition.isReal)
  }

  watch<Result>(body: () => Result): Result {
    const { asyncWork, sharing, hasRealCode } = this
    if (!hasRealCode) return asyncWork.watch(body)
    return sharing === null ? body() : asyncWork.watch(body, () => sharing.isInModelledNode)
  }

  /**
   * @param hasFailed Whether the run reports a failure, which is then not replaced by an error
   *   unless later runs are affected too.
   * @param repeat Returns the outcome of the same run with another way of passing messages.
   */
  findError(
    hasFailed: boolean,
    repeat: (messages: 'trusted' | 'copied', afterEvent?: () => void) => unknown,
  ): UsageError | null {
    let error = this.constants.findMutation()
    if (!hasFailed)
      error ??=
        this.asyncWork.error ??
        this.sharing?.findMutation(() => !equal(repeat('trusted'), repeat('copied'))) ??
        (this.optionCaches &&
          this.sharing!.findInputMutation(
            this.optionCaches.test((afterEvent) => repeat('trusted', afterEvent)),
          ))
    if (error === null) this.sharedObjects?.finish(this.report)
    if (this.filter !== null) this.report!.isUnmutated = !this.filter.hasMutation()
    if (error === null && this.sharing !== null) checkedNodes.add(this.nodes)
    return error
  }
}

// A module constant or an option in an initial state is shared by nodes, restarts and runs. Every
// run checks those objects, because an unnoticed mutation would also corrupt all later runs.

/** Beyond this many nodes, only the first of each kind is searched for constants. */
const searchedNodesMax = 32

/** Constants with more keys and values than this are too costly to compare in every run. */
const contentsMax = 256

interface Constant {
  readonly object: object
  readonly owner: NodeInstance['spec']
  readonly node: string
  readonly size: number
}

const constantsByNodes = new WeakMap<Scenario['nodes'], readonly Constant[]>()

/** The shared objects of the initial states, with their contents at the start of a run. */
class SharedConstants {
  readonly objects = new Set<object>()
  private readonly contents = new Map<Constant, Contents>()

  constructor({ nodes }: Scenario, instances: readonly NodeInstance[], includesLarge: boolean) {
    const constants = getOrCreate(constantsByNodes, nodes, () => findConstants(instances))
    let size = 0
    for (const constant of constants) {
      size += constant.size
      if (size > contentsMax && !includesLarge) break
      this.objects.add(constant.object)
      this.contents.set(constant, readContents(constant.object))
    }
  }

  findMutation(): UsageError | null {
    for (const [{ object, owner, node }, contents] of this.contents)
      if (hasChanged(object, contents)) {
        const path = findPath({ state: createState(owner, node) }, object) ?? 'the state'
        return createSharingError(
          `${path} of ${node} was mutated, and initial of '${owner.kind}' does not create it: it is an option or a constant, which other nodes, restarts and later runs also use`,
          object,
        )
      }
    return null
  }
}

/** Returns the objects that two calls of `initial` have in common, smallest first. */
function findConstants(instances: readonly NodeInstance[]): Constant[] {
  const constants = new Map<object, Constant>()
  for (const [index, { id, spec, state }] of instances.entries()) {
    if (spec.definition.isReal) continue
    if (index >= searchedNodesMax && spec.kind === instances[index - 1]!.spec.kind) continue
    const other = readGraph(withPrinter(ignore, () => createState(spec, id)))
    for (const [object, { length }] of readGraph(state))
      if (other.has(object) && !constants.has(object))
        constants.set(object, { object, owner: spec, node: id, size: length + 1 })
  }
  return sortBy(constants.values(), ({ size }) => size)
}
