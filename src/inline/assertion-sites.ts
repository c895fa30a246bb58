// Finds the assertions in the source text of a test body, and of the functions of its file that it
// uses. The text is what V8 runs, so vitest has renamed its imports: `(0,__vi_import_0__.expect)(…)`.

import assert from 'node:assert'
import type { Debugger } from 'node:inspector'
import { findFunctionLocation, listCapturedVariables } from './hidden-values.ts'

export interface AssertionSite {
  readonly location: Debugger.Location
  /** Its line, or the nearest part of a long one. */
  readonly text: string
  /** The code before it, without the brackets that have been closed and their contents. */
  readonly context: string
}

const commentOrString = /\/\/.*|\/\*[\s\S]*?\*\/|(['"])(?:\\.|[^\\\n])*?\1|`(?:\\.|[^\\])*?`/g

/** `expect(true).toBe(false)`, `assert(false)` and `assert.fail()` are meant not to be reached. */
const createPattern = (assertNames: string) =>
  new RegExp(
    String.raw`(?<!\((true|false|\d+| *)\))\.to(Be|Equal|StrictEqual|Have|Match|Contain|Throw|Satisfy)([A-Z]\w*)?\(|\b(${assertNames})(\.(?!fail|ifError)\w+)*\)?\((?!false)|\bif \(.*\)[\s{]*throw new`,
    'g',
  )

const isAssert = (value: unknown) =>
  [assert, assert.strict].some((it) => it === value || Object.values(it).includes(value))

export function listAssertionSites(body: object): AssertionSite[] {
  const sites: AssertionSite[] = []
  const functions = new Set([body])
  const scriptId = findFunctionLocation(body)?.scriptId
  for (const task of functions) {
    const start = findFunctionLocation(task)
    const source = Function.prototype.toString.call(task)
    // A class is the code under test, whose own assertions need not all run.
    if (!start || start.scriptId !== scriptId || /^class\b/.test(source)) continue
    const code = source.replace(commentOrString, (text) => text.replace(/./g, ' '))
    const words = new Set(code.match(/[\w$]+(?![\w$:])/g))
    let assertNames = 'assert'
    for (const [name, value] of listCapturedVariables(task, false, /^(?!Global)/))
      if (isAssert(name.startsWith('__vi') ? Object(value).default : value))
        assertNames += `|${name}`
      else if (typeof value === 'function' && words.has(name)) functions.add(value)
    // V8 locates a function that is no arrow at its parameters.
    const isArrow = /^(async\s*)?(\(|[\w$]+\s*=>)/.test(code)
    const firstColumn = start.columnNumber! - (isArrow ? 0 : code.indexOf('('))
    for (const { index, 0: match } of code.matchAll(createPattern(assertNames))) {
      // The position of the call itself, which is reached after its arguments have been awaited.
      const offset = index + match.search(/^if|\w*\($/)
      const end = index + match.length
      const lines = source.slice(0, offset).split('\n')
      const lineNumber = start.lineNumber + lines.length - 1
      const columnNumber = lines.at(-1)!.length + (lines.length > 1 ? 0 : firstColumn)
      sites.push({
        location: { scriptId, lineNumber, columnNumber },
        text: lines.at(-1)!.slice(-120) + /.{0,60}/.exec(source.slice(offset))![0],
        context: removeClosedBrackets(code.slice(0, end - 1)),
      })
    }
  }
  return sites
}

function removeClosedBrackets(code: string): string {
  const shorter = code.replace(/\([^(){}]*\)|\{[^(){}]*\}/g, '')
  return shorter === code ? code : removeClosedBrackets(shorter)
}
