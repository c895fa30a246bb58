// Which test of vitest or Jest is running, for the tests of scenarios. Neither runner is imported.

import type { TestSelection } from './test-command.ts'

export interface CurrentTest extends TestSelection {
  /** Its name after those of its suites. Like `name`, it is unknown among concurrent tests. */
  readonly title: string | undefined
  /** Those of all tests of its file, whether or not they run. */
  readonly titles: readonly string[]
  /** Identifies this run of the file. */
  readonly fileRun: object
}

interface VitestTask {
  readonly name: string
  readonly suite?: VitestTask
  readonly tasks?: readonly VitestTask[]
}

let findTest = findVitestTest

export function findCurrentTest(): CurrentTest | undefined {
  return findTest()
}

/** For Jest's environment. */
export function setTestFinder(find: () => CurrentTest): void {
  findTest = find
}

/** Whether vitest is loading a test file, or running its `describe` blocks. */
export function isCollectingTests(): boolean {
  const worker = Reflect.get(globalThis, '__vitest_worker__')
  return worker !== undefined && worker.current?.result === undefined
}

function findVitestTest(): CurrentTest | undefined {
  const { filepath, current } = Object(Reflect.get(globalThis, '__vitest_worker__'))
  if (filepath === undefined) return undefined
  const test: VitestTask | undefined =
    current?.type === 'test' && !current.concurrent ? current : undefined
  return {
    runner: 'vitest',
    file: filepath,
    name: test?.name,
    title: test && getTitle(test),
    titles: current?.file ? listTests(current.file).map(getTitle) : [],
    fileRun: current?.file ?? {},
  }
}

export function getTitle({ name, suite }: VitestTask): string {
  return suite === undefined ? name : `${getTitle(suite)} > ${name}`
}

export function listTests<Task extends { readonly tasks?: readonly Task[] }>(task: Task): Task[] {
  return task.tasks?.flatMap(listTests) ?? [task]
}
