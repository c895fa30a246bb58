import {
  formatViolation,
  isNode,
  type RuleViolation,
  type Source,
  type SyntaxNode,
} from './syntax.ts'

/** Where users' values are compared and described. `checkers/formats` reads and writes JSON. */
const handlesUserValues =
  /^src\/(simulator\/(checkers(?!\/formats)|properties)|protocols(?!\/(conformance|swarm-tests))|catalogue)\//

/** JSON loses maps, sets and infinities, throws on a bigint and depends on key order. */
export function findDataViolations(source: Source): RuleViolation[] {
  const isStrict = handlesUserValues.test(source.path)
  return source.nodes.flatMap((node) => {
    const message = describeMisuse(node, isStrict)
    return message === null ? [] : [formatViolation(source, node.start, message)]
  })
}

function describeMisuse(node: SyntaxNode, isStrict: boolean): string | null {
  const isEquality = node.type === 'BinaryExpression' && /^[!=]==$/.test(`${node.operator}`)
  if (isEquality && [node.left, node.right].some((side) => isJsonCall(side, 'stringify')))
    return 'compares JSON texts; use `equal` from src/simulator/data'
  if (isJsonCall(node, 'parse') && isJsonCall((node.arguments as unknown[])[0], 'stringify'))
    return 'copies through JSON; use `clone` from src/simulator/data'
  return isStrict && isJsonCall(node, 'stringify')
    ? 'calls `JSON.stringify`; use `equal`, `fingerprint`, `formatValue` or `serialize` from src/simulator/data'
    : null
}

function isJsonCall(node: unknown, method: string): boolean {
  if (!isNode(node) || node.type !== 'CallExpression' || !isNode(node.callee)) return false
  const { object, property } = node.callee
  return isNode(object) && object.name === 'JSON' && isNode(property) && property.name === method
}
