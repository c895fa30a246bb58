// Finds the tests that may have called `simulated`. mocha and node:test tell a library nothing
// about them, so the method through which each calls a test is observed. If that stops working, no
// test is found, and the event loop is blocked, which cannot make a test time out.

import { AsyncResource } from 'node:async_hooks'
import { libraryRequire } from '../../../platform/compiler/files.ts'
import { mochaRunnable, observeMocha, usesNodeTest } from '../../../platform/corpus/current-test.ts'
import { refuseOneTimeAnswers } from '../../../real-code/inline/globals/spies.ts'
import { wrap } from '../../../real-code/inline/node/wrappers.ts'
import { jestFile } from '../jest/jest-state.ts'
import { type RunningTest, readRealTimeMs } from '../running-test.ts'
import { refuseNodeSnapshots } from '../vitest/snapshots.ts'
import { listVitestTests } from '../vitest/vitest-state.ts'

/** A test, suite or hook of node:test. */
interface NodeTest {
  readonly parent?: NodeTest | null
  readonly timeout: number | null
  readonly endTime: bigint | null
  readonly passed: boolean
  readonly signal: AbortSignal
  getCtx?(): object
}

const unknownTest: RunningTest = { deadline: 0, getStatus: () => 'running' }

const nodeTests = new Map<NodeTest, RunningTest>()

/** Lists the tests in progress: several if they are concurrent, and none in a plain script. */
export function listRunningTests(): readonly RunningTest[] {
  const tests = jestFile?.listRunningTests() ?? listVitestTests()
  // Jest 29 calls concurrent tests before it announces them.
  if (jestFile && tests?.length === 0) return [unknownTest]
  if (tests !== undefined) return tests
  const mochaTest = mochaRunnable
  if (mochaTest !== undefined)
    return [{ deadline: Infinity, getStatus: () => (mochaTest.timedOut ? 'cancelled' : 'running') }]
  forgetEndedNodeTests()
  if (nodeTests.size > 0) return [...nodeTests.values()]
  return usesNodeTest() || 'it' in globalThis || 'test' in globalThis ? [unknownTest] : []
}

/**
 * Whether other test files may run in this process, under a runner other than vitest and Jest. They
 * cannot if it is a script, or a process that `node --test` has started for one file.
 */
export function mayShareProcess(): boolean {
  return !('NODE_TEST_CONTEXT' in process.env) && listRunningTests().length > 0
}

/** Must be called before the first test starts. */
export function observeTestRunners(): void {
  if (usesNodeTest()) observeNodeTest()
  observeMocha()
}

function observeNodeTest(): void {
  refuseOneTimeAnswers(Object.getPrototypeOf(libraryRequire('node:test').mock.fn().mock))
  // Node.js 26.0 calls a test through the first. 26.15 overrides that, and calls the second in it.
  for (const method of ['runInAsyncScope', 'triggerAsyncId'])
    wrap(AsyncResource.prototype, method, {
      apply(original, resource, args) {
        if ('subtests' in resource && 'timeout' in resource) addNodeTest(resource)
        return Reflect.apply(original, resource, args)
      },
    })
}

function addNodeTest(test: NodeTest): void {
  forgetEndedNodeTests()
  if (test.constructor.name === 'Test') refuseNodeSnapshots(test.getCtx?.() ?? {})
  const parent = test.parent ? nodeTests.get(test.parent) : undefined
  const ownDeadline = readRealTimeMs() + (test.timeout ?? Infinity)
  // The function of a suite only declares its tests, long before they may run.
  const isSuite = test.constructor.name === 'Suite'
  nodeTests.set(test, {
    deadline: Math.min(ownDeadline, parent?.deadline ?? Infinity),
    getStatus() {
      if (isSuite || test.passed) return 'ended'
      return test.signal.aborted ? 'cancelled' : 'running'
    },
  })
}

function forgetEndedNodeTests(): void {
  for (const test of nodeTests.keys()) if (test.endTime !== null) nodeTests.delete(test)
}
