// Reads the public API from the source. Types are shown as written, because inferring all of them
// would take four times as long. Only constants that a function call creates have theirs inferred.
import { readdirSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import ts from 'typescript-6'
import { createTypeResolver, resolveAlias, type TypeResolver } from './type-resolver.ts'

/** The text of a docstring, with `{@link}` tags left in place. */
export interface Docstring {
  readonly text: string
  readonly tags: readonly { readonly name: string; readonly text: string }[]
}

/** A field or method of an interface or class. */
export interface Member {
  readonly name: string
  readonly signature: string
  readonly doc: Docstring
  readonly declaration: ts.Declaration
}

/** A name that users can import. */
export interface Export {
  readonly name: string
  readonly kind: 'value' | 'class' | 'type'
  /** The declaring file, from the project root. */
  readonly file: string
  readonly signature: string
  readonly doc: Docstring
  readonly members: readonly Member[]
  /** The types that its signature and its members name. */
  readonly mentionedTypes: readonly ts.Declaration[]
  /** Identical for all exports of one declaration. */
  readonly declaration: ts.Declaration
}

/** An import path, such as `lightcone/raft`. */
export interface Module {
  readonly path: string
  readonly exports: readonly Export[]
}

const MATCHERS_FILE = 'src/front-ends/testing/vitest.ts'

/** A longer initializer is not shown. */
const INITIALIZER_LENGTH_MAX = 120

/** Reads the exports of every import path from the source. */
export function readModules(): Module[] {
  const files = new Map([
    ['lightcone', 'src/lightcone.ts'],
    ['lightcone/course', 'src/course.ts'],
    ['lightcone/fast-check', 'src/front-ends/testing/fast-check.ts'],
    ['lightcone/vitest', MATCHERS_FILE],
    ['lightcone/vitest-pool', 'src/front-ends/testing/vitest-pool.ts'],
    ...readdirSync('src/entries')
      .filter((name) => name.endsWith('.ts'))
      .sort()
      .map((name) => [`lightcone/${name.slice(0, -3)}`, `src/entries/${name}`] as const),
  ])
  const { config } = ts.readConfigFile('tsconfig.json', ts.sys.readFile)
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, resolve())
  const host = ts.createCompilerHost(options)
  const { fileExists } = host
  // Other packages declare nothing that the reference shows.
  host.fileExists = (path) => !path.includes('/node_modules/') && fileExists(path)
  const program = ts.createProgram(
    [...files.values()],
    { ...options, lib: ['lib.es5.d.ts'], types: [] },
    host,
  )
  const checker = program.getTypeChecker()
  const resolveTypes = createTypeResolver(program)
  return [...files].map(([path, file]) => {
    const source = program.getSourceFile(file)!
    const module = checker.getSymbolAtLocation(source)!
    // The matchers are not exported: they extend vitest's types.
    const matchers =
      file === MATCHERS_FILE
        ? source.statements
            .filter(ts.isInterfaceDeclaration)
            .map(({ name }) => checker.getSymbolAtLocation(name)!)
        : []
    const exports = [...checker.getExportsOfModule(module), ...matchers]
      .flatMap((symbol) => readExports(checker, symbol, resolveTypes))
      .sort((a, b) => a.name.localeCompare(b.name, 'en'))
    return { path, exports }
  })
}

/** Returns two exports for a name that is both a value and a type. */
function readExports(
  checker: ts.TypeChecker,
  exported: ts.Symbol,
  resolveTypes: TypeResolver,
): Export[] {
  const { name } = exported
  const symbol = resolveAlias(checker, exported)
  const kinds = ['value', 'class', 'type'] as const
  return kinds.flatMap((kind) => {
    const declarations = omitImplementation(
      symbol.declarations!.filter((declaration) => getKind(declaration) === kind),
    )
    const [declaration] = declarations
    if (declaration === undefined) return []
    const signature = declarations.map((one) => formatDeclaration(checker, one, name)).join('\n')
    const members = hasMembers(declaration) ? readMembers(checker, symbol) : []
    return {
      name,
      kind,
      declaration,
      file: relative('.', declaration.getSourceFile().fileName).replaceAll('\\', '/'),
      signature,
      doc: readDocstring(declarations),
      members,
      mentionedTypes: [{ signature, declaration }, ...members].flatMap((one) =>
        resolveTypes(one.signature, one.declaration),
      ),
    }
  })
}

function getKind(declaration: ts.Declaration): Export['kind'] {
  if (ts.isClassDeclaration(declaration)) return 'class'
  const isType = ts.isInterfaceDeclaration(declaration) || ts.isTypeAliasDeclaration(declaration)
  return isType ? 'type' : 'value'
}

function hasMembers(declaration: ts.Declaration): boolean {
  if (ts.isTypeAliasDeclaration(declaration)) return ts.isIntersectionTypeNode(declaration.type)
  return ts.isInterfaceDeclaration(declaration) || ts.isClassDeclaration(declaration)
}

/** Callers see only the overloads of an overloaded function. */
function omitImplementation(declarations: readonly ts.Declaration[]): readonly ts.Declaration[] {
  const overloads = declarations.filter(
    (one) => ts.isFunctionLike(one) && !('body' in one && one.body),
  )
  return overloads.length > 0 ? overloads : declarations
}

/** The public members, including inherited ones, that lightcone declares. */
function readMembers(checker: ts.TypeChecker, symbol: ts.Symbol): Member[] {
  return checker.getPropertiesOfType(checker.getDeclaredTypeOfSymbol(symbol)).flatMap((member) => {
    const declarations = omitImplementation(member.declarations ?? [])
    const [first] = declarations
    if (
      first === undefined ||
      first.getSourceFile().isDeclarationFile ||
      /^(#|__@)/.test(member.name) ||
      ts.getCombinedModifierFlags(first) & ts.ModifierFlags.NonPublicAccessibilityModifier
    )
      return []
    const doc = readDocstring(declarations)
    if (doc.tags.some(({ name }) => name === 'internal')) return []
    const signature =
      ts.isFunctionLike(first) && !ts.isAccessor(first)
        ? `${member.name}${formatCall(first)}`
        : `${member.name}${member.flags & ts.SymbolFlags.Optional ? '?' : ''}${formatType(first)}`
    return { name: member.name, signature, doc, declaration: first }
  })
}

function formatDeclaration(checker: ts.TypeChecker, node: ts.Declaration, name: string): string {
  if (ts.isFunctionDeclaration(node)) return `function ${name}${formatCall(node)}`
  if (ts.isTypeAliasDeclaration(node))
    return `type ${name}${formatTypeParameters(node)} = ${node.type.getText()}`.replace(
      ' = |',
      ' =\n  |',
    )
  if (ts.isInterfaceDeclaration(node)) {
    const calls = node.members.filter(ts.isCallSignatureDeclaration).map(getCompactText)
    const body = calls.length > 0 ? ` { ${calls.join('; ')} }` : ''
    return `interface ${name}${formatTypeParameters(node)}${body}`
  }
  if (ts.isClassDeclaration(node)) {
    const parameters = node.members.find(ts.isConstructorDeclaration)?.parameters ?? []
    return `new ${name}${formatTypeParameters(node)}(${formatParameters(parameters)})`
  }
  const { type, initializer } = node as ts.VariableDeclaration
  // The called function may be internal, and its name says nothing about the result.
  if (type === undefined && initializer !== undefined && ts.isCallExpression(initializer))
    return `const ${name}: ${checker.typeToString(checker.getTypeAtLocation(node), undefined, ts.TypeFormatFlags.NoTruncation | ts.TypeFormatFlags.UseAliasDefinedOutsideCurrentScope)}`
  return `const ${name}${formatType(node)}`
}

function formatCall(node: ts.SignatureDeclaration): string {
  return `${formatTypeParameters(node)}(${formatParameters(node.parameters)})${formatType(node)}`
}

function formatParameters(parameters: readonly ts.ParameterDeclaration[]): string {
  return parameters
    .map((parameter) => {
      const { dotDotDotToken, name, questionToken, initializer, type } = parameter
      const label = `${dotDotDotToken ? '...' : ''}${ts.isIdentifier(name) ? name.text : 'options'}`
      return `${label}${questionToken || (initializer && type) ? '?' : ''}${formatType(parameter)}`
    })
    .join(', ')
}

function formatTypeParameters(node: ts.DeclarationWithTypeParameters): string {
  return formatList(ts.getEffectiveTypeParameterDeclarations(node).map(({ name }) => name.text))
}

function formatList(types: readonly string[]): string {
  return types.length === 0 ? '' : `<${types.join(', ')}>`
}

/** Returns `: Type`, or else ` = initializer` with the arguments of a call left out. */
function formatType(node: ts.Declaration): string {
  const { type, initializer } = node as ts.VariableDeclaration
  if (type !== undefined) return `: ${getCompactText(type)}`
  if (initializer === undefined) return ''
  if (ts.isArrowFunction(initializer)) return ` = ${formatCall(initializer)} => …`
  const text = ts.isCallExpression(initializer)
    ? `${getCompactText(initializer.expression)}${formatList(initializer.typeArguments?.map(getCompactText) ?? [])}(…)`
    : getCompactText(initializer)
  return text.length > INITIALIZER_LENGTH_MAX ? '' : ` = ${text}`
}

const printer = ts.createPrinter({ removeComments: true })

function getCompactText(node: ts.Node): string {
  return printer
    .printNode(ts.EmitHint.Unspecified, node, node.getSourceFile())
    .replace(/\s+/g, ' ')
    .replaceAll('; }', ' }')
    .replace(/(?<=\[) | (?=\])/g, '')
    .replace(/\breadonly (?=\w+\??:)|;$/g, '')
}

function readDocstring(declarations: readonly ts.Declaration[]): Docstring {
  const comments = declarations.flatMap((one) => ts.getJSDocCommentsAndTags(one).filter(ts.isJSDoc))
  const blocks = comments.map((comment) =>
    comment
      .getText()
      .replace(/^\/\*\*\s*|\s*\*\/$/g, '')
      .replace(/^[ \t]*\* ?/gm, '')
      .replace(/^(?=@)| (?=@(?:defaultValue|internal)\b)/, '\n')
      .split(/\n(?=@)/),
  )
  return {
    text: blocks.map(([text]) => text!.trim()).join('\n\n'),
    tags: blocks.flatMap(([, ...tags]) =>
      tags.map((tag) => {
        const [, name, text] = /^@(\w+)\s*(.*)$/s.exec(tag)!
        return { name: name!, text: text!.trim() }
      }),
    ),
  }
}
