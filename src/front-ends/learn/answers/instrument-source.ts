// Rewrites the TypeScript of one of an answer's files before it is compiled. No edit adds a line, so
// the compiler's lines are the student's.

import type ts from 'typescript-6'
import { formatLocationComment } from '../exercises/answer-locations.ts'
import { ENTER_CALL, LEAVE_CALL, STEP_FUNCTION, THROW_PREFIX } from './answer-expression.ts'

export interface InstrumentOptions {
  /** The name of the file in locations. */
  readonly name: string
  readonly limitsCallDepth: boolean
  /** Throws the error for syntax that an answer cannot have. */
  readonly refuse: (message: string, position: number) => never
}

/** The names that CommonJS output relies on, which a module may declare for itself. */
const COMMON_JS_NAMES = ['exports', 'require']

/**
 * Starts every loop and function with a call of the step counter, and a function with its location.
 * Makes every `throw` record its value. Keeps the rules of ES modules that CommonJS would lose.
 * @param checker only resolves names; types are not checked
 */
export function instrumentSource(
  typeScript: typeof ts,
  file: ts.SourceFile,
  checker: ts.TypeChecker,
  { name, limitsCallDepth, refuse }: InstrumentOptions,
): string {
  const { SyntaxKind, NodeFlags, SymbolFlags } = typeScript
  const edits: { start: number; end: number; text: string }[] = []
  const insert = (start: number, text: string) => edits.push({ start, end: start, text })
  const replace = (node: ts.Node, text: string) => {
    const lineBreaks = node.getText().replace(/[^\n]/g, '')
    edits.push({ start: node.getStart(), end: node.end, text: text + lineBreaks })
  }
  const exportedVariables = new Set<string>()

  function visit(node: ts.Node): void {
    if (typeScript.isTypeNode(node) && !typeScript.isExpressionWithTypeArguments(node)) return
    if (typeScript.isDecorator(node)) refuse('Decorators are not supported', node.getStart())
    if (node.kind === SyntaxKind.AccessorKeyword)
      refuse("'accessor' fields are not supported", node.getStart())
    if (typeScript.isIdentifier(node)) visitIdentifier(node)
    if (typeScript.isVariableStatement(node) && node.parent === file) exportSeparately(node)
    if (typeScript.isThrowStatement(node)) insert(node.getStart() + 'throw'.length, THROW_PREFIX)
    const constant = findBuildConstant(node)
    if (constant !== null) {
      replace(node, constant)
      return
    }
    const wrapper = findWrapper(node)
    typeScript.forEachChild(node, (child) => {
      if (child !== wrapper?.body) return visit(child)
      // Closed after the children, so that nested bodies that end together close from the inside.
      const isBlock = typeScript.isBlock(child)
      if (isBlock) insert(child.getStart() + 1, wrapper.open)
      else insert(child.getStart(), `{${wrapper.open}`)
      visit(child)
      if (isBlock) insert(child.end - 1, wrapper.close)
      else insert(child.end, `${wrapper.close}}`)
    })
  }

  /** Returns the code around the body of a loop or function. */
  function findWrapper(node: ts.Node): { body: ts.Node; open: string; close: string } | null {
    const step = `${STEP_FUNCTION}();`
    if (typeScript.isIterationStatement(node, false))
      return { body: node.statement, open: step, close: '' }
    if (!typeScript.isFunctionLike(node)) return null
    const { body, asteriskToken } = node as ts.FunctionLikeDeclaration
    if (body === undefined) return null
    const line = file.getLineAndCharacterOfPosition(node.getStart()).line + 1
    // In a string, because the compiler drops comments.
    const location = `'${formatLocationComment(`${name}:${line}`)}';`
    // A suspended function is not on the stack.
    const canSuspend =
      asteriskToken !== undefined ||
      typeScript.getCombinedModifierFlags(node) & typeScript.ModifierFlags.Async
    const isCounted = limitsCallDepth && !canSuspend && !redeclaresFunction(body)
    const [enter, leave] = isCounted ? [ENTER_CALL, LEAVE_CALL] : ['', '']
    const [before, after] = typeScript.isBlock(body) ? ['', ''] : ['return ', ';']
    return { body, open: step + location + enter + before, close: after + leave }
  }

  /** As a member of `exports`, a variable could be declared twice, or read before its declaration. */
  function exportSeparately({ modifiers, declarationList }: ts.VariableStatement): void {
    if (modifiers?.length !== 1 || modifiers[0]!.kind !== SyntaxKind.ExportKeyword) return
    replace(modifiers[0]!, ';')
    const add = (pattern: ts.BindingName) => {
      if (typeScript.isIdentifier(pattern)) exportedVariables.add(pattern.text)
      else for (const element of pattern.elements) if ('name' in element) add(element.name)
    }
    for (const declaration of declarationList.declarations) add(declaration.name)
  }

  function findBuildConstant(node: ts.Node): string | null {
    if (typeScript.isMetaProperty(node) && node.keywordToken === SyntaxKind.ImportKeyword)
      return 'Object()'
    const isMode =
      typeScript.isPropertyAccessExpression(node) &&
      node.name.text === 'NODE_ENV' &&
      node.getText() === 'process.env.NODE_ENV' &&
      resolve('process', node) === undefined
    return isMode ? "'development'" : null
  }

  function resolve(variable: string, location: ts.Node): ts.Symbol | undefined {
    return checker.resolveName(variable, location, SymbolFlags.Value | SymbolFlags.Alias, false)
  }

  function visitIdentifier(node: ts.Identifier): void {
    const { parent, text } = node
    if (isAssigned(node) && resolve(text, node)?.declarations?.some(isConstant))
      refuse(`Cannot assign to '${text}', because it is a constant`, node.getStart())
    if (!COMMON_JS_NAMES.includes(text)) return
    const symbol = resolve(text, file)
    if (symbol === undefined || resolve(text, node) !== symbol) return
    if (typeScript.isShorthandPropertyAssignment(parent)) replace(node, `${text}: ${text}$`)
    else if (checker.getSymbolAtLocation(node) === symbol) replace(node, `${text}$`)
  }

  /** The body of a function may declare a function's name twice, but the block of a `try` may not. */
  function redeclaresFunction(body: ts.Node): boolean {
    const functions = typeScript.isBlock(body)
      ? body.statements.filter(typeScript.isFunctionDeclaration)
      : []
    const names = functions.flatMap((one) => (one.body ? (one.name?.text ?? []) : []))
    return names.some(
      (one, index) =>
        names.indexOf(one) < index ||
        resolve(one, body)?.declarations?.some(typeScript.isVariableDeclaration),
    )
  }

  function isConstant(declaration: ts.Declaration): boolean {
    const isConst = (typeScript.getCombinedNodeFlags(declaration) & NodeFlags.Const) !== 0
    return isConst || typeScript.isImportSpecifier(declaration)
  }

  /** Whether an expression is the target of an assignment, also within a pattern. */
  function isAssigned(node: ts.Node): boolean {
    const { parent } = node
    if (typeScript.isBinaryExpression(parent)) {
      const { kind } = parent.operatorToken
      const assigns = kind >= SyntaxKind.FirstAssignment && kind <= SyntaxKind.LastAssignment
      return assigns && parent.left === node
    }
    if (typeScript.isPrefixUnaryExpression(parent) || typeScript.isPostfixUnaryExpression(parent))
      return [SyntaxKind.PlusPlusToken, SyntaxKind.MinusMinusToken].includes(parent.operator)
    if (typeScript.isPropertyAssignment(parent))
      return parent.initializer === node && isAssigned(parent.parent)
    if (typeScript.isShorthandPropertyAssignment(parent))
      return parent.name === node && isAssigned(parent.parent)
    return typeScript.isArrayLiteralExpression(parent) && isAssigned(parent)
  }

  visit(file)
  let result = ''
  let copied = 0
  for (const { start, end, text } of edits.sort((a, b) => a.start - b.start)) {
    result += file.text.slice(copied, start) + text
    copied = end
  }
  const exportList = exportedVariables.size > 0 ? `\n;export { ${[...exportedVariables]} }` : ''
  return result + file.text.slice(copied) + exportList
}
