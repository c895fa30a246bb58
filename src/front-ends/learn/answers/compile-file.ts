import type ts from 'typescript-6'
import { FILE_BYTES_MAX, OVERSIZED_TEXT, SYNTAX_DEPTH_MAX } from './answer-limits.ts'
import { type InstrumentOptions, instrumentSource } from './instrument-source.ts'
import { type CompiledLine, splitBySourceLine } from './source-lines.ts'

export interface CompiledFile {
  /** A CommonJS module. */
  readonly lines: readonly CompiledLine[]
  /** What it imports at run time. */
  readonly specifiers: readonly string[]
}

const FILE_NAME = 'answer.ts'
/** The compiler wraps the body of a function or loop in up to three more. */
const LEVELS_PER_BODY = 4
const TOO_DEEP = `Its syntax is nested more than ${SYNTAX_DEPTH_MAX} levels deep. Each term of a sum and each 'else if' is a level.`

/**
 * Compiles one of an answer's files, without checking its types.
 * @throws Error if it has a syntax error or exceeds a limit.
 */
export function compileFile(
  typeScript: typeof ts,
  text: string,
  options: Omit<InstrumentOptions, 'refuse'>,
): CompiledFile {
  if (text === OVERSIZED_TEXT || countUtf8Bytes(text) > FILE_BYTES_MAX)
    throw new Error(`It is larger than ${FILE_BYTES_MAX / 1_000_000} MB.`)
  const compilerOptions: ts.CompilerOptions = {
    target: typeScript.ScriptTarget.ES2023,
    module: typeScript.ModuleKind.CommonJS,
    moduleDetection: typeScript.ModuleDetectionKind.Force,
    newLine: typeScript.NewLineKind.LineFeed,
    noLib: true,
    noResolve: true,
    types: [],
    removeComments: true,
    sourceMap: true,
  }
  const file = parse(typeScript, text.replace(/\r\n?/g, '\n').replace(/^#!/, '//'))
  const refuse = (message: string, position: number): never => {
    const { line, character } = file.getLineAndCharacterOfPosition(position)
    throw new Error(`${message.replace(/\.$/, '')} (line ${line + 1}, column ${character + 1})`)
  }
  const program = typeScript.createProgram([FILE_NAME], compilerOptions, createHost(file))
  for (const { messageText, start } of program.getSyntacticDiagnostics(file))
    refuse(typeScript.flattenDiagnosticMessageText(messageText, ' '), start)
  const source = instrumentSource(typeScript, file, program.getTypeChecker(), {
    ...options,
    refuse,
  })
  const specifiers: string[] = []
  const { outputText, sourceMapText } = typeScript.transpileModule(source, {
    fileName: FILE_NAME,
    compilerOptions,
    transformers: {
      before: [() => (module) => hoistImports(typeScript, module)],
      after: [
        () => (module) => {
          specifiers.push(...listRequired(typeScript, module))
          return module
        },
      ],
    },
  })
  const code = outputText.slice(0, outputText.lastIndexOf('//# sourceMappingURL'))
  return { lines: splitBySourceLine(code, JSON.parse(sourceMapText!).mappings), specifiers }
}

/** @throws Error if the syntax is too deep, whether or not the parser's stack holds it. */
function parse(typeScript: typeof ts, text: string): ts.SourceFile {
  const checkDepth = (node: ts.Node, depth: number): void => {
    if (depth > SYNTAX_DEPTH_MAX) throw new Error(TOO_DEEP)
    const levels =
      typeScript.isFunctionLike(node) || typeScript.isIterationStatement(node, false)
        ? LEVELS_PER_BODY
        : 1
    typeScript.forEachChild(node, (child) => checkDepth(child, depth + levels))
  }
  let file: ts.SourceFile
  try {
    file = typeScript.createSourceFile(FILE_NAME, text, {
      languageVersion: typeScript.ScriptTarget.Latest,
      jsDocParsingMode: typeScript.JSDocParsingMode.ParseNone,
      setExternalModuleIndicator: (module) =>
        Object.assign(module, { externalModuleIndicator: true }),
    })
  } catch (error) {
    // The parser keeps its state after an exception, until it has finished another file.
    typeScript.createSourceFile(FILE_NAME, '', typeScript.ScriptTarget.Latest)
    // A stack overflow is a RangeError, or an InternalError in Firefox.
    throw /^(?:Range|Internal)Error$/.test((error as Error).name) ? new Error(TOO_DEEP) : error
  }
  checkDepth(file, 0)
  return file
}

function createHost(file: ts.SourceFile): ts.CompilerHost {
  return {
    getSourceFile: (name) => (name === FILE_NAME ? file : undefined),
    fileExists: (name) => name === FILE_NAME,
    readFile: () => undefined,
    writeFile: () => {},
    getDefaultLibFileName: () => 'lib.d.ts',
    getCurrentDirectory: () => '',
    getCanonicalFileName: (name) => name,
    useCaseSensitiveFileNames: () => true,
    getNewLine: () => '\n',
  }
}

/** An ES module evaluates its imports first, wherever they stand. */
function hoistImports(typeScript: typeof ts, file: ts.SourceFile): ts.SourceFile {
  const isImport = (node: ts.Statement) =>
    Number('moduleSpecifier' in node && !!node.moduleSpecifier)
  const statements = file.statements.toSorted((a, b) => isImport(b) - isImport(a))
  return typeScript.factory.updateSourceFile(file, statements)
}

function listRequired(typeScript: typeof ts, file: ts.SourceFile): string[] {
  const specifiers: string[] = []
  const visit = (node: ts.Node): void => {
    if (typeScript.isCallExpression(node) && typeScript.isIdentifier(node.expression)) {
      const [first, ...others] = node.expression.text === 'require' ? node.arguments : []
      if (first && others.length === 0 && typeScript.isStringLiteral(first))
        specifiers.push(first.text)
    }
    typeScript.forEachChild(node, visit)
  }
  visit(file)
  return specifiers
}

function countUtf8Bytes(text: string): number {
  let bytes = 0
  for (const character of text) {
    const code = character.codePointAt(0)!
    bytes += code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4
  }
  return bytes
}
