// `lightcone/jest-environment`: Jest's Node environment, with lightcone loaded outside the sandbox,
// where it can reach the real process, the debugger and Node's own module loader.

import { realpathSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import timerPromises from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { libraryRequire } from '../../../platform/compiler/files.ts'
import {
  type CurrentTest,
  callCounts,
  nameTest,
  setTestFinder,
} from '../../../platform/corpus/current-test.ts'
import { observeModuleReads } from '../../../platform/corpus/region/module-reads.ts'
import { Patches } from '../../../platform/corpus/region/patches.ts'
import { realms } from '../../../platform/corpus/region/region.ts'
import {
  closeFileScope,
  type FileScope,
  openFileScope,
  scopeTimerModules,
  scopeTimers,
} from '../../../platform/file-scope.ts'
import { hitBridgeName } from '../../../platform/runner/debugger/method-finder.ts'
import { trackSpies } from '../../../real-code/inline/globals/spies.ts'
import { wrapStackFormatter } from '../../../real-code/inline/globals/stack-formatter.ts'
import { wrapFunctions } from '../../../real-code/inline/node/wrappers.ts'
import {
  enterHermeticMode,
  leaveHermeticMode,
} from '../../../real-code/inline/real-sockets/hermetic-mode.ts'
import { plainRunner } from '../../../real-code/inline/run/test-runner.ts'
import { requireRequestTaken } from '../../testing/test-file-end.ts'
import { bridgeName } from '../checks/assertion-coverage.ts'
import { installGlobals } from '../globals/install.ts'
import { AssertionCount } from '../vitest/assertion-count.ts'
import { fakeTimerAdvice } from '../vitest/fake-timers.ts'
import { countAssertions } from '../vitest/vitest-state.ts'
import { exportCondition, loaderKey } from './entry-loader.ts'
import { observeJestExpect } from './expect-calls.ts'
import { type DeclaredTest, setJestFile } from './jest-state.ts'
import { type CircusEvent, RunningJestTests } from './running-tests.ts'
import { type Sandbox, shareBuiltInTypes, wrapSandbox } from './sandbox.ts'

/** Unaffected by fake timers that a test installs later. */
const { setImmediate: waitForImmediate } = timerPromises

/** The parts of `jest-environment-node` that are used here. */
interface NodeEnvironment {
  readonly global: Sandbox
  readonly moduleMocker: { fn(): unknown }
  readonly fakeTimers: object
  readonly fakeTimersModern: object
  exportConditions(): string[]
  teardown(): Promise<void>
}

interface JestConfig {
  readonly globalConfig: { readonly collectCoverage: boolean; readonly coverageProvider: string }
}

/** A test or a `describe` block of jest-circus. The root block has no parent. */
interface Block {
  readonly name: string
  readonly parent?: Block
  readonly children?: readonly Block[]
  readonly concurrent?: boolean
  readonly failing?: boolean
  readonly invocations?: number
  readonly status?: string | null
  readonly errors?: unknown[]
}

interface CircusState {
  readonly testTimeout: number
  readonly rootDescribeBlock: Block
  readonly unhandledErrors: unknown[]
}

/** Finds the package beside the running Jest, so that their versions agree. */
function loadNodeEnvironment(): new (config: unknown, context: unknown) => NodeEnvironment {
  const files = [...process.argv.slice(1, 2), fileURLToPath(import.meta.url)]
  const paths = [...files.map((file) => dirname(realpathSync(file))), process.cwd()]
  return libraryRequire(libraryRequire.resolve('jest-environment-node', { paths })).TestEnvironment
}

function listNames({ name, parent }: Block): string[] {
  return parent === undefined ? [] : [...listNames(parent), name]
}

function getTitle(test: Block): string {
  return listNames(test).join(' > ')
}

function listTests(block: Block): Block[] {
  return block.children?.flatMap(listTests) ?? [block]
}

/** Virtual timers override fake ones, so these calls would do nothing, or take the timers away. */
function refuseFakeTimers(timers: object): void {
  for (const name of Object.getOwnPropertyNames(Object.getPrototypeOf(timers)))
    if (/^(use\w+Timers|advanceTimers|run\w+Timers|getTimerCount|setSystemTime)/.test(name))
      wrapFunctions(timers, 'jest.', {
        [name](node) {
          throw node.refuse(`called jest.${name}`, fakeTimerAdvice)
        },
      })
}

const BaseEnvironment = loadNodeEnvironment()

export default class LightconeEnvironment extends BaseEnvironment {
  readonly #patches = new Patches()
  readonly #file: string
  readonly #scope: FileScope
  #test: Block | undefined
  #tests: readonly Block[] = []
  readonly #fileChecks: ((tests: readonly DeclaredTest[]) => void)[] = []
  readonly #testChecks: (() => void)[] = []
  readonly #runningTests = new RunningJestTests()

  constructor(config: JestConfig, context: { readonly testPath: string }) {
    scopeTimerModules()
    installGlobals()
    super(config, context)
    const { global: sandbox } = this
    this.#file = context.testPath
    const scope = openFileScope()
    this.#scope = scope
    // Jest itself uses the global timers outside the sandbox.
    scopeTimers(sandbox, () => scope)
    let sandboxRequire = libraryRequire
    Object.defineProperty(sandbox, Symbol.for(loaderKey), {
      value(path: string, require: NodeJS.Require) {
        sandboxRequire = require
        // Node.js evaluates that module only for the first test file.
        if (basename(path) === 'hermetic.js') {
          enterHermeticMode('lightcone/hermetic')
          scope.leaveHermeticMode = leaveHermeticMode
        }
        return libraryRequire(path)
      },
    })
    // The debugger evaluates a breakpoint's condition in the sandbox.
    for (const name of [bridgeName, hitBridgeName])
      Object.defineProperty(sandbox, name, {
        value: (key: unknown) => Reflect.get(globalThis, name)(key),
      })
    realms.add(sandbox)
    observeModuleReads(sandbox, this.#patches)
    shareBuiltInTypes(sandbox)
    wrapSandbox(sandbox)
    trackSpies(this.moduleMocker)
    refuseFakeTimers(this.fakeTimers)
    refuseFakeTimers(this.fakeTimersModern)
    const { collectCoverage, coverageProvider } = config.globalConfig
    setJestFile({
      ...plainRunner,
      path: this.#file,
      onEnd: (check) => this.#fileChecks.push(check),
      onTestPassed: (check) => this.#testChecks.push(check),
      hasV8Coverage: collectCoverage && coverageProvider === 'v8',
      globals: sandbox,
      loadsLightconeFirst: true,
      require: (path) => sandboxRequire(path),
      // The sandbox has its own `node:module`, which a test may have mocked.
      getModuleCache: () =>
        (Object(sandboxRequire('node:module')).createRequire?.(this.#file) ?? libraryRequire).cache,
      countAssertions,
      beginAssertionCount: (run, test) => new AssertionCount(run, test),
      listRunningTests: () => this.#runningTests.list(),
      wrapGlobals: () => wrapSandbox(sandbox),
    })
    setTestFinder(() => this.#describeCurrentTest())
  }

  override exportConditions(): string[] {
    return [exportCondition, ...super.exportConditions()]
  }

  handleTestEvent(
    event: CircusEvent & { readonly test?: Block; readonly runtimeGlobals?: object },
    { testTimeout, rootDescribeBlock, unhandledErrors }: CircusState,
  ): void {
    const { name, test } = event
    this.#runningTests.handleEvent(event, testTimeout)
    // By now Jest has installed its formatters, which scenarios meet too.
    if (name === 'setup') for (const realm of [globalThis, this.global]) wrapStackFormatter(realm)
    if (name === 'setup') observeJestExpect([this.global, event.runtimeGlobals!])
    // Jest's option `randomize` reorders the blocks afterwards.
    if (name === 'run_start') this.#tests = listTests(rootDescribeBlock)
    if (name === 'run_finish')
      try {
        const tests = this.#tests.map((each) => this.#describeTest(each))
        for (const check of this.#fileChecks) check(tests)
        requireRequestTaken(this, [this.#file])
      } catch (error) {
        unhandledErrors.push(error)
        // Jest fails a file whose tests were all skipped, but does not print its error.
        if (this.#tests.every(({ status }) => status === 'skip')) console.error(String(error))
      }
    if (name === 'test_done' && test === this.#test) this.#checkTest(test!)
    if (name !== 'test_start' && name !== 'test_done') return
    this.#test = name === 'test_start' ? test : undefined
  }

  override async teardown(): Promise<void> {
    this.#scope.hasEnded = true
    // A request that the last hook has begun opens its socket in a later tick.
    await waitForImmediate()
    closeFileScope()
    setJestFile(undefined)
    realms.delete(this.global)
    this.#patches.restore()
    return super.teardown()
  }

  #checkTest({ errors }: Block): void {
    const checks = this.#testChecks.splice(0)
    try {
      if (errors?.length === 0) for (const check of checks) check()
    } catch (error) {
      errors!.push(error)
    }
  }

  #describeTest(test: Block): DeclaredTest {
    return {
      name: test.name,
      title: getTitle(test),
      hasPassed: test.status === 'done' && test.errors?.length === 0 && !test.failing,
      hasCalled: test.concurrent === true || callCounts.has(test),
    }
  }

  /** Gives the same titles as under vitest, so that saved failures serve both. */
  #describeCurrentTest(): CurrentTest {
    const test = this.#test?.concurrent ? undefined : this.#test
    return {
      runner: 'jest',
      file: this.#file,
      ...nameTest(test, this.#tests, getTitle),
      fileRun: this,
      attempt: `${test?.invocations}`,
    }
  }
}
