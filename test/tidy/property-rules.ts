// fast-check's runner returns a promise. A test that drops it passes, whatever the property finds.

import { findRootName } from './house-rules.ts'
import {
  formatViolation,
  isNode,
  type RuleViolation,
  type Source,
  type SyntaxNode,
} from './syntax.ts'

const asynchronousFunctions = new Set(['assert', 'sample', 'statistics'])

/** It collects the results of a run that it knows to be complete. */
const synchronousRunner = 'src/front-ends/testing/fast-check/compatibility.ts'

export function findUnawaitedProperties(source: Source): RuleViolation[] {
  if (source.path === synchronousRunner) return []
  return source.nodes.flatMap((node) => {
    const message = describeOtherImport(node) ?? describeUnawaitedCall(node, source)
    return message === null ? [] : [formatViolation(source, node.start, message)]
  })
}

/** Calls are recognized by the name `fc`. */
function describeOtherImport({ type, source, specifiers }: SyntaxNode): string | null {
  if (type !== 'ImportDeclaration' || !isNode(source) || source.value !== 'fast-check') return null
  return (specifiers as SyntaxNode[]).every(({ local }) => isNode(local) && local.name === 'fc')
    ? null
    : 'imports from fast-check under another name; write `import * as fc`'
}

function describeUnawaitedCall(node: SyntaxNode, source: Source): string | null {
  const { object, property } = node
  if (!isNode(object) || object.name !== 'fc' || !isNode(property)) return null
  if (!asynchronousFunctions.has(`${property.name}`)) return null
  const ancestors = source.nodes
    .filter((outer) => outer !== node && outer.start <= node.start && outer.end >= node.end)
    .reverse()
  if (ancestors.find((outer) => !passesPromiseOn(outer, node))?.type !== 'AwaitExpression')
    return `does not await \`fc.${property.name}\``
  // Nothing would show whether the callers of a helper await it.
  const depth = ancestors.findIndex(({ type }) => type.includes('Function'))
  const isInHelper = depth >= 0 && !/^(it|test)$/.test(findRootName(ancestors[depth + 1]!))
  return property.name === 'assert' && source.path.startsWith('test/') && isInHelper
    ? 'has `fc.assert` in a helper; return the property, and assert it in the test'
    : null
}

/** Whether `outer` is a link of a chain such as `expect(fc.assert(…)).rejects.toThrow()`. */
function passesPromiseOn(outer: SyntaxNode, inner: SyntaxNode): boolean {
  const isLink = outer.type === 'CallExpression' || outer.type === 'MemberExpression'
  return isLink && (outer.start === inner.start || findRootName(outer) === 'expect')
}
