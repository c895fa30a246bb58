// Finds the assertions in the syntax tree of a test body, and of the functions of its file that it
// uses. The source is what V8 runs, so imports may be renamed: `(0,__vi_import_0__.expect)(…)`.

import assert from 'node:assert'
import type { Debugger } from 'node:inspector'
import type { ESTree } from 'rolldown/utils'
import { libraryRequire } from '../../../platform/compiler/files.ts'
import {
  findFunctionLocation,
  listCapturedVariables,
} from '../../../real-code/inline/report/hidden-values.ts'

export interface AssertionSite {
  readonly location: Debugger.Location
  /** Its source, shortened. */
  readonly text: string
  /** Whether a correct test may well not reach it, as in a branch or a handler of errors. */
  readonly isOptional: boolean
}

type Node = ESTree.Node

/** A node with its ancestors, innermost first. */
type Path = readonly [Node, ...Node[]]

const textLengthMax = 160

/** Makes the source of a function an expression. */
const sourcePrefix = '('

export function listAssertionSites(body: object): AssertionSite[] {
  const sites: AssertionSite[] = []
  const functions = new Set([body])
  const scriptId = findFunctionLocation(body)?.scriptId
  for (const task of functions) {
    const start = findFunctionLocation(task)
    if (start === undefined || start.scriptId !== scriptId) continue
    const source = `${sourcePrefix}${Function.prototype.toString.call(task)})`
    const root = parseFunction(source)
    if (root === undefined) continue
    const paths = [...walk([root])]
    const names = new Set(paths.map(getVariableName))
    const assertNames = new Set(['assert'])
    for (const [name, value] of listCapturedVariables(task, false, /^(?!Global)/))
      if (isAssert(value)) assertNames.add(name)
      else if (typeof value === 'function' && names.has(name)) functions.add(value)
    // V8 locates a function that is no arrow at its parameters.
    const origin = root.type === 'FunctionExpression' ? source.indexOf('(', root.start) : root.start
    for (const path of paths) {
      const [node] = path
      const expectOffset = findExpectOffset(path)
      const offset = expectOffset ?? findGuardOffset(node, assertNames)
      if (offset === undefined || (names.has('clearTimeout') && path.some(isDeadline))) continue
      // A helper's `assert`, or an object that it returns, is the code under test or a fixture.
      const isSupport = expectOffset === undefined || path.some(({ type }) => type === 'Property')
      sites.push({
        location: advance(start, source.slice(origin, offset)),
        text: formatSource(source.slice(node.start, node.end)),
        isOptional:
          (task !== body && isSupport) || path.some((it, index) => isBranch(it, path[index + 1])),
      })
    }
  }
  return sites
}

/** Returns `undefined` for a class or a method, whose own assertions need not all run. */
function parseFunction(source: string): Node | undefined {
  const { parseSync } = libraryRequire('rolldown/utils') as typeof import('rolldown/utils')
  const [statement] = parseSync('body.js', source, { preserveParens: false }).program.body
  const root = statement?.type === 'ExpressionStatement' ? statement.expression : undefined
  return root?.type.endsWith('FunctionExpression') ? root : undefined
}

function* walk(path: Path): Iterable<Path> {
  yield path
  for (const child of Object.values(path[0]).flat() as (Node | null)[])
    if (typeof child?.type === 'string') yield* walk([child, ...path])
}

function getVariableName([node, parent]: Path): string | undefined {
  const isKey = parent?.type === 'Property' && parent.value !== node
  return node.type === 'Identifier' && !isKey ? node.name : undefined
}

/** Whether a value is `node:assert`, one of its checks, or an import of that module. */
function isAssert(value: unknown): boolean {
  // A mocked module throws if a missing export is read.
  const isImport = typeof value === 'object' && value !== null && 'default' in value
  const checks: unknown[] = [assert, ...Object.values(assert), ...Object.values(assert.strict)]
  return value !== assert.fail && checks.includes(isImport ? value.default : value)
}

/** Splits `a.b.c` and `(0, a.b.c)` into names, and `f().b.c` into a call and names. */
function splitChain(node: Node): { readonly base: Node; readonly names: string[] } {
  if (node.type === 'SequenceExpression') return splitChain(node.expressions.at(-1)!)
  if (node.type !== 'MemberExpression' || node.computed)
    return { base: node, names: node.type === 'Identifier' ? [node.name] : [] }
  const { base, names } = splitChain(node.object)
  return { base, names: [...names, node.property.name] }
}

/** `expect(true).toBe(false)` and `assert(false)` are meant not to be reached. */
function checksConstant({ arguments: [subject] }: ESTree.CallExpression): boolean {
  return (subject?.type === 'UnaryExpression' ? subject.argument : subject)?.type === 'Literal'
}

/** V8's position of a call, which is reached after the arguments have been awaited. */
function getCallOffset({ callee }: ESTree.CallExpression): number {
  if (callee.type === 'MemberExpression') return callee.property.start
  return callee.type === 'Identifier' ? callee.start : callee.end
}

/** Matches `expect(…).toBe(…)`, and a chain without a call, such as `expect(…).to.be.ok`. */
function findExpectOffset([node, parent]: Path): number | undefined {
  const isCall = node.type === 'CallExpression'
  const isContinued = parent?.type === 'MemberExpression' || parent?.type === 'CallExpression'
  if (!isCall && (node.type !== 'MemberExpression' || isContinued)) return undefined
  const { base } = splitChain(isCall ? node.callee : node)
  if (base.type !== 'CallExpression' || checksConstant(base)) return undefined
  if (!splitChain(base.callee).names.includes('expect')) return undefined
  if (isCall) return getCallOffset(node)
  // V8 moves the breakpoint of a property to the next statement, which may be in a `catch`. So
  // `expect` stands for it, unless its argument waits.
  const waits = [...walk([base])].some(([{ type }]) => type === 'AwaitExpression')
  return waits ? node.property.start : getCallOffset(base)
}

/** Matches a call of `node:assert`, and `if (…) throw new …`. */
function findGuardOffset(node: Node, assertNames: ReadonlySet<string>): number | undefined {
  if (node.type === 'IfStatement') {
    const { consequent } = node
    const first = consequent.type === 'BlockStatement' ? consequent.body[0] : consequent
    const isGuard = first?.type === 'ThrowStatement' && first.argument.type === 'NewExpression'
    return isGuard ? node.start : undefined
  }
  if (node.type !== 'CallExpression' || checksConstant(node)) return undefined
  const { names } = splitChain(node.callee)
  const isCheck =
    names.some((it) => assertNames.has(it)) && !['fail', 'ifError'].includes(names.at(-1)!)
  return isCheck ? getCallOffset(node) : undefined
}

/** A timeout whose result is kept, so that a correct test can clear it. */
function isDeadline(node: Node, index: number, path: readonly Node[]): boolean {
  if (node.type !== 'CallExpression' || splitChain(node.callee).names.at(-1) !== 'setTimeout')
    return false
  return !['ExpressionStatement', 'MemberExpression'].includes(path[index + 1]!.type)
}

/** Whether `parent` runs `node` only under a condition, or after an error. */
function isBranch(node: Node, parent: Node | undefined): boolean {
  if (parent === undefined) return false
  if (parent.type === 'IfStatement' || parent.type === 'ConditionalExpression')
    return node !== parent.test
  if (parent.type === 'LogicalExpression') return node === parent.right
  if (parent.type === 'Property') return splitChain(parent.key).names[0] === 'onError'
  if (parent.type !== 'CallExpression')
    return parent.type === 'CatchClause' || parent.type === 'SwitchCase'
  if (node === parent.callee) return false
  const [first] = parent.arguments
  const method = splitChain(parent.callee).names.at(-1)
  const isErrorListener =
    method === 'onError' || (first?.type === 'Literal' && first.value === 'error')
  return (
    parent.optional ||
    isErrorListener ||
    method === 'catch' ||
    (method === 'then' && node !== first)
  )
}

function advance(start: Debugger.Location, text: string): Debugger.Location {
  const lines = text.split('\n')
  return {
    scriptId: start.scriptId,
    lineNumber: start.lineNumber + lines.length - 1,
    columnNumber: lines.at(-1)!.length + (lines.length > 1 ? 0 : start.columnNumber!),
  }
}

/** Undoes vitest's renaming of imports. */
function formatSource(code: string): string {
  return code
    .replace(/^(\(0, ?)?(__vi\w+\.)default/, '$1$2assert')
    .replace(/\(0, ?__vi\w+\.(\w+)\)|__vi\w+\./g, '$1')
    .replace(/\s+/g, ' ')
    .slice(0, textLengthMax)
}
