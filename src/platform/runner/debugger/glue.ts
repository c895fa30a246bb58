// Recognizes glue: code that only passes an event on, such as `(message) => server.receive(message)`
// or a `switch` on the message's type. The test is syntactic, because under a debugger only one run
// may have breakpoints, and that run must stop before it has seen the rest of the step.

import type { ESTree } from 'rolldown/utils'

export type Node = ESTree.Node
export type FunctionNode = ESTree.Function | ESTree.ArrowFunctionExpression

/** The part of a function that chooses the code for an event. */
export interface Dispatch {
  readonly branches: readonly (readonly Node[])[]
  /** The arguments of a handler from a table, which are evaluated before it. */
  readonly operands: readonly Node[]
}

export function isFunction(node: Node): node is FunctionNode {
  return /^(?:Arrow)?Function(?:Expression|Declaration)$/.test(node.type)
}

export function listChildren(node: Node): Node[] {
  return Object.values(node)
    .flat()
    .filter((child) => typeof child?.type === 'string')
}

/** Lists a node and its descendants, without entering functions. */
export function listOwnNodes(node: Node): Node[] {
  return isFunction(node) ? [] : [node, ...listChildren(node).flatMap(listOwnNodes)]
}

/** Lists the statements that do something when a body runs, looking through blocks and `try`. */
export function listStatements(body: Node): Node[] {
  if (body.type === 'BlockStatement') return body.body.flatMap(listStatements)
  if (body.type === 'TryStatement') return listStatements(body.block)
  const isDirective = body.type === 'ExpressionStatement' && body.expression.type === 'Literal'
  const isInert = /^(?:FunctionDeclaration|(?:Empty|Debugger|Break)Statement)$/.test(body.type)
  return isDirective || isInert || isInterruptionCheck(body) ? [] : [body]
}

/** A program's `catch` is compiled to begin with this statement. */
function isInterruptionCheck(node: Node): boolean {
  if (node.type !== 'ExpressionStatement' || node.expression.type !== 'LogicalExpression')
    return false
  const { right } = node.expression
  return isRuntimeCall(right) && Object(right.callee).property?.name === 'throwIfInterrupted'
}

/** Whether a statement only leaves its function, perhaps under a condition. */
export function isExit(node: Node): boolean {
  if (node.type === 'IfStatement')
    return node.alternate === null && listStatements(node.consequent).every(isExit)
  return node.type === 'ThrowStatement' || (node.type === 'ReturnStatement' && !node.argument)
}

/** Returns the call of which a statement consists, perhaps under a condition. */
function findCall(node: Node | null | undefined): ESTree.CallExpression | undefined {
  switch (node?.type) {
    case 'CallExpression':
      // A program's `await` is compiled to calls of its runtime.
      return isRuntimeCall(node) ? findCall(node.arguments[0]) : node
    case 'ExpressionStatement':
    case 'ChainExpression':
      return findCall(node.expression)
    case 'ReturnStatement':
    case 'AwaitExpression':
    case 'YieldExpression':
    case 'UnaryExpression':
      return findCall(node.argument)
    case 'LogicalExpression':
      return findCall(node.right)
    case 'IfStatement':
      return node.alternate ? undefined : findOnlyCall(listStatements(node.consequent))
    default:
      return undefined
  }
}

export function findOnlyCall(statements: readonly Node[]): ESTree.CallExpression | undefined {
  const actions = statements.filter((statement) => !isExit(statement))
  return actions.length === 1 ? findCall(actions[0]) : undefined
}

export function isRuntimeCall(node: Node | null | undefined): node is ESTree.CallExpression {
  return node?.type === 'CallExpression' && findRootName(node.callee) === '$lc'
}

/** Whether a function ends with a call that gets its first parameter as it is. */
export function forwardsParameter({ params: [first], body }: FunctionNode): boolean {
  const name = first && findRootName(first)
  const values = findCall(listStatements(body!).at(-1))?.arguments ?? []
  return (
    values.every(({ type }) => type === 'Identifier' || type === 'SpreadElement') &&
    values.some((value) => name !== undefined && findRootName(value) === name)
  )
}

/** Finds the branches of a function that selects code by its input, before it changes any field. */
export function findDispatch({ params, body }: FunctionNode): Dispatch | undefined {
  const statements = listStatements(body!)
  const variables = listOwnNodes(body!).filter((node) => node.type === 'VariableDeclarator')
  const patterns = [...params, ...variables.map(({ id }) => id)]
  const locals = new Set(patterns.flatMap(listOwnNodes).flatMap((node) => findRootName(node) ?? []))
  const usesInput = (value: Node) =>
    listOwnNodes(value).some((node) => locals.has(findRootName(node) ?? ''))
  const isCase = (node: Node): node is ESTree.IfStatement | ESTree.ConditionalExpression =>
    (node.type === 'IfStatement' || node.type === 'ConditionalExpression') &&
    listOwnNodes(node.test).some(
      (test) => comparesWithConstant(test) && locals.has(findRootName(test.left) ?? ''),
    )
  const handlerNames = variables
    .filter(({ init }) => isLookUp(init))
    .map(({ id }) => findRootName(id))
  const callsHandler = (node: Node): node is ESTree.CallExpression => {
    if (node.type !== 'CallExpression') return false
    const callee = findCallee(node)
    if (callee.type !== 'Identifier') return isLookUp(callee)
    const { name } = callee
    // `next` continues a chain of middleware.
    return handlerNames.includes(name) || (name === 'next' && node.arguments.length === 0)
  }
  for (const [index, statement] of statements.entries()) {
    if (statement.type === 'SwitchStatement' && usesInput(statement.discriminant)) {
      const branches = statement.cases.map(({ consequent }) => consequent.flatMap(listStatements))
      return { branches, operands: [] }
    }
    const rest = statements.slice(index).flatMap(listAlternatives)
    if (isCase(statement) && rest.length > 1 && (isCase(rest[1]!) || statement.alternate)) {
      const branches = rest.map((node) => listStatements(isCase(node) ? node.consequent : node))
      return { branches, operands: [] }
    }
    const call = isLoop(statement) ? undefined : listOwnNodes(statement).find(callsHandler)
    if (call) return { branches: [[call]], operands: call.arguments }
    if (changesField(statement)) return undefined
  }
  // A conditional expression comes last, because it may only prepare the input of another dispatch.
  const choice = statements
    .flatMap((statement) => (isLoop(statement) ? [] : listOwnNodes(statement)))
    .filter(isCase)
    .map(listChosenCalls)
    .find(({ length }) => length > 1)
  if (choice === undefined) return undefined
  return {
    branches: choice.map((call) => [call]),
    operands: choice.flatMap((call) => call.arguments),
  }
}

/** Lists the calls in `a ? f() : b ? g() : h()`. */
function listChosenCalls(node: Node): ESTree.CallExpression[] {
  if (node.type === 'ConditionalExpression')
    return [node.consequent, node.alternate].flatMap(listChosenCalls)
  const call = findCall(node)
  return call ? [call] : []
}

/** Whether a call adds a listener that collects the bytes of a message. */
export function addsDataListener(node: Node): node is ESTree.CallExpression {
  const event = node.type === 'CallExpression' ? node.arguments[0] : undefined
  return event?.type === 'Literal' && (event.value === 'data' || event.value === 'end')
}

/** Whether a function adds such a listener to its first parameter, and changes no field. */
export function collectsBody({ params: [first], body }: FunctionNode): boolean {
  const isOnParameter = ({ callee }: ESTree.CallExpression) =>
    first?.type === 'Identifier' && findRootName(callee) === first.name
  const nodes = listOwnNodes(body!)
  return nodes.filter(addsDataListener).some(isOnParameter) && !nodes.some(changesField)
}

export function isLoop({ type }: Node): boolean {
  return /^(?:For|While|DoWhile)/.test(type)
}

function listAlternatives(node: Node): Node[] {
  return node.type === 'IfStatement' && node.alternate
    ? [node, ...listAlternatives(node.alternate)]
    : [node]
}

/** Matches a comparison with a string, or with a capitalized name such as `Kind.Vote`. */
function comparesWithConstant(node: Node): node is ESTree.BinaryExpression {
  if (node.type !== 'BinaryExpression' || !node.operator.startsWith('==')) return false
  const { right } = node
  if (right.type === 'Literal') return typeof right.value === 'string'
  return /^[A-Z]/.test(
    findRootName(right.type === 'MemberExpression' ? right.property : right) ?? '',
  )
}

/** Looks through `call` and `apply`. */
function findCallee({ callee }: ESTree.CallExpression): Node {
  const isIndirect =
    callee.type === 'MemberExpression' &&
    !callee.computed &&
    /^(?:call|apply)$/.test(callee.property.name)
  return isIndirect ? callee.object : callee
}

/** Matches `table[key]` and `table.get(key)`. */
function isLookUp(node: Node | null): boolean {
  if (node?.type === 'LogicalExpression') return isLookUp(node.left)
  if (node?.type === 'MemberExpression') return node.computed && node.property.type !== 'Literal'
  if (node?.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return false
  return findRootName(node.callee.property) === 'get'
}

/** Matches `a.b = c`, `a.b++` and calls such as `a.b.push(c)`. */
export function changesField(node: Node): boolean {
  return (
    node.type === 'ExpressionStatement' && findChanged(node.expression)?.type === 'MemberExpression'
  )
}

function findChanged(node: Node): Node | undefined {
  if (node.type === 'AssignmentExpression') return node.left
  if (node.type === 'UpdateExpression') return node.argument
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return undefined
  const { object, property } = node.callee
  return /^(?:push|splice|add|set)$/.test(findRootName(property) ?? '') ? object : undefined
}

/** Returns `a` for `a`, `a.b.c` and `...a`. */
function findRootName(node: Node): string | undefined {
  if (node.type === 'MemberExpression') return findRootName(node.object)
  if (node.type === 'SpreadElement' || node.type === 'RestElement')
    return findRootName(node.argument)
  return node.type === 'Identifier' ? node.name : undefined
}
