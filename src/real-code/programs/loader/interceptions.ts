import type { SyntaxNode } from './syntax.ts'

/** Returns the lowered (rewritten for the emulated process) code for a range of the source. */
type LowerRange = (from: number, to: number) => string

const MUTATING_REFLECTION_METHODS =
  /^(assign|set|definePropert(y|ies)|deleteProperty|setPrototypeOf|freeze|seal|preventExtensions)$/
const LOCALE_METHODS = /^(localeCompare|toLocale(Date|Time)?String|toLocale(Upper|Lower)Case)$/

/**
 * Matches by suffix, because packages alias `Object` and `Reflect` under names such as `$Object`.
 */
const isObjectOrReflect = (node: SyntaxNode | null) => /(Object|Reflect)$/.test(node?.name ?? '')

/** Returns the property name of a member expression, if it is static. */
const getPropertyName = (node: SyntaxNode): string =>
  node.type !== 'MemberExpression'
    ? ''
    : String(node.computed ? node.property.value : node.property.name)

/**
 * Rewrites an expression to go through a runtime helper (`$lc`) if it could break isolation or
 * determinism: it modifies a possibly shared object, or depends on the machine's floating-point
 * library or locale. Returns `null` for other expressions.
 *
 * The helper `changing` tracks a write, `raising` does the same for `**=`, and `reflecting` tracks
 * the mutating functions of `Object` and `Reflect`.
 */
export function interceptExpression(
  node: SyntaxNode,
  parent: SyntaxNode,
  lowerRange: LowerRange,
): string | null {
  switch (node.type) {
    case 'MemberExpression':
      if (isWriteTarget(node, parent))
        return isOwnMember(node)
          ? null
          : wrapInHelper(
              parent.operator === '**=' ? 'raising' : 'changing',
              node.object,
              node,
              lowerRange,
            )
      if (node.object.name === 'Array' && getPropertyName(node) === 'fromAsync')
        return ` $lc.fromAsync${lowerRange(node.start, node.end).replace(/[^\n]/g, '')}`
      if (/^__define[GS]etter__$/.test(getPropertyName(node)) && !isOwnMember(node))
        return wrapInHelper('changing', node.object, node, lowerRange)
      return isObjectOrReflect(node.object) &&
        MUTATING_REFLECTION_METHODS.test(getPropertyName(node))
        ? wrapInHelper('reflecting', node.object, node, lowerRange)
        : null
    case 'VariableDeclarator':
      return node.id!.type === 'ObjectPattern' && isObjectOrReflect(node.init)
        ? wrapInHelper('reflecting', node.init, node, lowerRange)
        : null
    case 'BinaryExpression':
    case 'AssignmentExpression':
      if (node.operator === '=' && getPropertyName(node.left) === 'prepareStackTrace')
        return wrapInHelper('withVirtualFrames', node.right, node, lowerRange)
      return node.operator!.startsWith('**') ? lowerExponentiation(node, lowerRange) : null
    case 'CallExpression':
      return lowerLocaleCall(node, lowerRange)
    default:
      return null
  }
}

function wrapInHelper(
  helper: string,
  inner: SyntaxNode,
  node: SyntaxNode,
  lowerRange: LowerRange,
): string {
  return `${lowerRange(node.start, inner.start)} $lc.${helper}(${lowerRange(inner.start, inner.end)})${lowerRange(inner.end, node.end)}`
}

function isWriteTarget(node: SyntaxNode, { type, left, operator }: SyntaxNode): boolean {
  if (type.startsWith('Assignment')) return left === node
  return type === 'UpdateExpression' || type === 'ArrayPattern' || operator === 'delete'
}

/**
 * Writes through `this` need no interception: `this` is a shared object only if the program put the
 * method on it, and that object is already being tracked.
 */
function isOwnMember({ object, property }: SyntaxNode): boolean {
  return (
    object.type === 'ThisExpression' ||
    object.type === 'Super' ||
    property.type === 'PrivateIdentifier'
  )
}

function lowerExponentiation(
  { left, right, operator }: SyntaxNode,
  lowerRange: LowerRange,
): string {
  const base = lowerRange(left.start, left.end)
  const exponent =
    lowerRange(left.end, right.start).replace(/[^\n]/g, '') + lowerRange(right.start, right.end)
  if (operator === '**') return ` $lc.power(${base},${exponent})`
  return `${base}=${left.type === 'MemberExpression' && !isOwnMember(left) ? exponent : `$lc.power(${base},${exponent})`}`
}

function lowerLocaleCall(node: SyntaxNode, lowerRange: LowerRange): string | null {
  const usesCall = getPropertyName(node.callee) === 'call'
  const name = getPropertyName(usesCall ? node.callee.object : node.callee)
  if (!LOCALE_METHODS.test(name)) return null
  const localeIndex = Number(usesCall) + Number(name === 'localeCompare')
  const first = node.arguments[0]?.start ?? node.end - 1
  return `${lowerRange(node.start, first)}...$lc.inLocale(${localeIndex},${lowerRange(first, node.end)})`
}
