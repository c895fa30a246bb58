import { isSyntax, type SyntaxNode } from './syntax.ts'

/** What a piece of code can be changed into. */
export interface Changes {
  /** An expression or a property has another in its place, a statement is left out. */
  readonly form: 'expression' | 'statement' | 'property'
  readonly texts: readonly string[]
}

/** Where a piece of code stands: in which part of what, and where that does. */
export interface Place {
  readonly parent: SyntaxNode
  readonly field: string
  readonly above: Place | null
}

/** How a statement that is left out is shown, and what stands for the value of a call that is. */
export const leftOut = 'undefined'

/**
 * The small changes that a mistake in a protocol looks like. Not those that others outdo: where a whole condition is made
 * true and false, it need not be turned as well.
 */
export function changesOf(node: SyntaxNode, place: Place, source: string): Changes | null {
  const { parent, field } = place
  const text = (part: unknown) => {
    const { start, end } = part as SyntaxNode
    return source.slice(start, end)
  }
  const isCondition = field === 'test'
  const texts = isCondition ? conditionsOf(parent) : []
  switch (node.type) {
    case 'ExpressionStatement':
      return isOnlyTold(node.expression) ? null : { form: 'statement', texts: [leftOut] }
    case 'Property':
      return nameOf(node.key) === 'persistent' ? withoutEach(node.value as SyntaxNode, text) : null
    case 'BinaryExpression': {
      const { operator, left, right } = node as SyntaxNode & { readonly operator: string }
      const other = turned[operator] ?? (isText(left) || isText(right) ? undefined : reckoned[operator])
      if (other !== undefined && !(isCondition && isNegation(operator)))
        texts.push(`${text(left)} ${other} ${text(right)}`)
      break
    }
    case 'LogicalExpression':
      texts.push(text(node.left), text(node.right))
      break
    case 'UnaryExpression':
      if (node.operator === '!' && !isCondition) texts.push(text(node.argument))
      break
    case 'Literal':
      if (typeof node.value === 'boolean' && !isCondition) texts.push(`${!node.value}`)
      break
    case 'AssignmentExpression': {
      const other = assigned[node.operator as string]
      if (other !== undefined) texts.push(`${text(node.left)} ${other} ${text(node.right)}`)
      if (isHandler(place)) texts.push(leftOut)
      break
    }
    case 'CallExpression':
      // In `log?.filter(f).length` nothing can be put around the call: it ends where there is no log.
      if (!isInnerLink(place)) texts.push(...callsLike(node, text))
      if (isHandler(place) && !isOnlyTold(node)) texts.push(leftOut)
      break
  }
  const others = texts.filter((other) => other !== text(node))
  return others.length === 0 ? null : { form: 'expression', texts: others }
}

const turned: Readonly<Record<string, string>> = {
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '===': '!==',
  '!==': '===',
  '==': '!=',
  '!=': '==',
}

const reckoned: Readonly<Record<string, string>> = { '+': '-', '-': '+', '*': '/', '/': '*' }

const assigned: Readonly<Record<string, string>> = {
  '??=': '=',
  '||=': '=',
  '&&=': '=',
  '+=': '-=',
  '-=': '+=',
}

/** A loop whose condition is always true would only be stopped, after a while. */
function conditionsOf({ type }: SyntaxNode): string[] {
  if (type === 'IfStatement' || type === 'ConditionalExpression') return ['true', 'false']
  return type === 'WhileStatement' || type === 'ForStatement' ? ['false'] : []
}

function isNegation(operator: string): boolean {
  return /^[!=]==?$/.test(operator)
}

/** `Math.max(a, b)` without one of them, `every` for `some`, no `filter`. */
function callsLike(node: SyntaxNode, text: (part: unknown) => string): string[] {
  const callee = node.callee as SyntaxNode
  const given = node.arguments as readonly SyntaxNode[]
  if (callee.type !== 'MemberExpression' || callee.computed === true) return []
  const name = nameOf(callee.property)
  if (nameOf(callee.object) === 'Math' && (name === 'max' || name === 'min'))
    return given.length < 2 || given.some(({ type }) => type === 'SpreadElement') ? [] : given.map(text)
  if (name === 'filter') return [text(callee.object)]
  const other = name === 'every' ? 'some' : name === 'some' ? 'every' : null
  if (other === null) return []
  const { end } = callee.property as SyntaxNode
  const rest = text({ start: end, end: node.end })
  return [`${text({ start: node.start, end: (callee.property as SyntaxNode).start })}${other}${rest}`]
}

/** The list of persistent fields without each of them in turn. */
function withoutEach({ type, elements }: SyntaxNode, text: (part: unknown) => string): Changes | null {
  if (type !== 'ArrayExpression') return null
  const fields = (elements as readonly unknown[]).map(text)
  const texts = fields.map((left) => `persistent: [${fields.filter((field) => field !== left).join(', ')}]`)
  return texts.length === 0 ? null : { form: 'property', texts }
}

function isInnerLink({ field, above }: Place): boolean {
  if (field !== 'object' && field !== 'callee') return false
  return above !== null && (above.parent.type === 'ChainExpression' || isInnerLink(above))
}

/** Whether the value of an arrow function is what a handler does: `boot: (_state, ctx) => ctx.after(…)`. */
function isHandler({ parent, field, above }: Place): boolean {
  return parent.type === 'ArrowFunctionExpression' && field === 'body' && above?.field === 'value'
}

/** `ctx.note(…)` is for those who watch, and no part of what a node does. */
function isOnlyTold(node: unknown): boolean {
  const callee = (node as SyntaxNode).callee
  return isSyntax(callee) && nameOf(callee.property) === 'note'
}

/** Whether a statement asks only whether something is to be told: `if (…) ctx.note(…)`. */
export function asksWhetherToTell({ type, consequent, alternate }: SyntaxNode): boolean {
  if (type !== 'IfStatement' || alternate) return false
  const { type: form, expression, body } = consequent as SyntaxNode
  const told =
    form === 'BlockStatement' ? (body as readonly SyntaxNode[]).map((one) => one.expression) : [expression]
  return told.every((one) => isSyntax(one) && isOnlyTold(one))
}

function isText(node: unknown): boolean {
  const { type, value, left, right } = node as SyntaxNode
  if (type === 'BinaryExpression') return isText(left) || isText(right)
  return type === 'TemplateLiteral' || (type === 'Literal' && typeof value === 'string')
}

export function nameOf(node: unknown): string | null {
  return isSyntax(node) && typeof node.name === 'string' ? node.name : null
}
