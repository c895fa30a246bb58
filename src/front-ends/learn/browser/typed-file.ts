import {
  createSystem,
  createVirtualTypeScriptEnvironment,
  type VirtualTypeScriptEnvironment,
} from '@typescript/vfs'
import type ts from 'typescript-6'

const path = '/answer.ts'

/**
 * The compiler type that @typescript/vfs expects. It resolves to the newest TypeScript, which has
 * no compiler API, so a cast is needed.
 */
type AnyCompiler = Parameters<typeof createVirtualTypeScriptEnvironment>[2]

/** What an answer has besides JavaScript's built-ins. */
const globalsPath = '/globals.d.ts'
const globals = `
declare const console: Record<'debug' | 'error' | 'info' | 'log' | 'warn', (...values: unknown[]) => void>
declare const crypto: { randomUUID(): string }
declare function structuredClone<Value>(value: Value): Value
declare class TextEncoder { encode(text?: string): Uint8Array }
declare class TextDecoder { decode(input?: Uint8Array | ArrayBuffer): string }
`

/** A TypeScript language service over a single in-memory file. */
export class TypedFile {
  private readonly compiler: typeof ts
  private currentText = ' '
  private readonly environment: VirtualTypeScriptEnvironment

  constructor(compiler: typeof ts, files: Readonly<Record<string, string>>) {
    this.compiler = compiler
    const system = createSystem(
      new Map([...Object.entries(files), [globalsPath, globals], [path, this.currentText]]),
    )
    this.environment = createVirtualTypeScriptEnvironment(
      system,
      [globalsPath, path],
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
  }

  getDiagnostics(text: string): { from: number; to: number; message: string }[] {
    const service = this.syncText(text)
    return [...service.getSyntacticDiagnostics(path), ...service.getSemanticDiagnostics(path)].map(
      ({ start = 0, length = 0, messageText }) => ({
        from: start,
        to: start + length,
        message: this.compiler.flattenDiagnosticMessageText(messageText, '\n'),
      }),
    )
  }

  getCompletions(text: string, offset: number): { label: string; type: ts.ScriptElementKind }[] {
    const completions = this.syncText(text).getCompletionsAtPosition(path, offset, {})
    return (completions?.entries ?? []).map(({ name, kind }) => ({ label: name, type: kind }))
  }

  /** The type and documentation of a completion item. */
  describeCompletion(text: string, offset: number, name: string): string {
    const found = this.syncText(text).getCompletionEntryDetails(
      path,
      offset,
      name,
      {},
      undefined,
      {},
      undefined,
    )
    return found ? this.formatInfo(found) : ''
  }

  /** The type and documentation of the symbol at `offset`. */
  quickInfo(
    text: string,
    offset: number,
  ): { from: number; to: number; description: string } | null {
    const found = this.syncText(text).getQuickInfoAtPosition(path, offset)
    if (!found) return null
    const { start, length } = found.textSpan
    return { from: start, to: start + length, description: this.formatInfo(found) }
  }

  private formatInfo({
    displayParts,
    documentation,
  }: Pick<ts.QuickInfo, 'displayParts' | 'documentation'>): string {
    return [displayParts, documentation].map(this.compiler.displayPartsToString).join('\n\n').trim()
  }

  private syncText(text: string): ts.LanguageService {
    if (text !== this.currentText) this.environment.updateFile(path, text || ' ')
    this.currentText = text
    return this.environment.languageService
  }
}
