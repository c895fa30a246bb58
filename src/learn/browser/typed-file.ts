import { createSystem, createVirtualTypeScriptEnvironment } from '@typescript/vfs'
import type ts from 'typescript-6'

const path = '/answer.ts'

/**
 * The compiler type that @typescript/vfs expects. It resolves to the newest TypeScript, which has
 * no compiler API, so a cast is needed.
 */
type AnyCompiler = Parameters<typeof createVirtualTypeScriptEnvironment>[2]

/** A TypeScript language service over a single in-memory file. */
export function createTypedFile(compiler: typeof ts, files: Readonly<Record<string, string>>) {
  let currentText = ' '

  const system = createSystem(new Map([...Object.entries(files), [path, currentText]]))
  const environment = createVirtualTypeScriptEnvironment(
    system,
    [path],
    compiler as unknown as AnyCompiler,
    {
      target: compiler.ScriptTarget.ES2023,
      module: compiler.ModuleKind.ESNext,
      moduleResolution: compiler.ModuleResolutionKind.Bundler,
      lib: ['lib.es2023.d.ts'],
      types: [],
      strict: true,
      noEmit: true,
      skipLibCheck: true,
      allowImportingTsExtensions: true,
      paths: {
        lightcone: ['/lightcone/lightcone.d.ts'],
        'lightcone/course': ['/lightcone/course.d.ts'],
        'lightcone/*': ['/lightcone/entries/*.d.ts'],
      },
    },
  )

  function getDiagnostics(text: string) {
    const service = syncText(text)
    return [...service.getSyntacticDiagnostics(path), ...service.getSemanticDiagnostics(path)].map(
      ({ start = 0, length = 0, messageText }) => ({
        from: start,
        to: start + length,
        message: compiler.flattenDiagnosticMessageText(messageText, '\n'),
      }),
    )
  }

  function getCompletions(text: string, offset: number) {
    const completions = syncText(text).getCompletionsAtPosition(path, offset, {})
    return (completions?.entries ?? []).map(({ name, kind }) => ({ label: name, type: kind }))
  }

  /** The type and documentation of a completion item. */
  function describeCompletion(text: string, offset: number, name: string): string {
    const found = syncText(text).getCompletionEntryDetails(
      path,
      offset,
      name,
      {},
      undefined,
      {},
      undefined,
    )
    return found ? formatInfo(found) : ''
  }

  /** The type and documentation of the symbol at `offset`. */
  function quickInfo(text: string, offset: number) {
    const found = syncText(text).getQuickInfoAtPosition(path, offset)
    if (!found) return null
    const { start, length } = found.textSpan
    return { from: start, to: start + length, description: formatInfo(found) }
  }

  function formatInfo({
    displayParts,
    documentation,
  }: Pick<ts.QuickInfo, 'displayParts' | 'documentation'>): string {
    return [displayParts, documentation].map(compiler.displayPartsToString).join('\n\n').trim()
  }

  function syncText(text: string): ts.LanguageService {
    if (text !== currentText) environment.updateFile(path, text || ' ')
    currentText = text
    return environment.languageService
  }

  return { getDiagnostics, getCompletions, describeCompletion, quickInfo }
}

export type TypedFile = ReturnType<typeof createTypedFile>
