import { dirname, join, resolve } from 'node:path'
import type ts from 'typescript-6'
import { type InputTracker, isInstalled, isTypeScript } from './files.ts'
import type { Aliases } from './resolve.ts'
import type { TypeScript } from './typescript.ts'

/** The settings from `tsconfig.json` that affect how a file is compiled and resolved. */
export interface Project {
  /** The options that change the behaviour of emitted code, with their defaults filled in. */
  readonly options: ts.CompilerOptions
  /**
   * The module format. `node` follows Node's rule: the file extension, then `type` in
   * `package.json`.
   */
  readonly modules: 'commonjs' | 'node' | 'esm'
  readonly aliases: Aliases | null
  /** Whether only the options for ts-node select CommonJS. */
  readonly hasTwoFormats?: boolean
  /** Whether `import * as x` gives `module.exports` itself, although `esModuleInterop` is on. */
  readonly hasRawNamespaces?: boolean
}

interface Config extends ts.ParsedCommandLine {
  /** Its own file, and then the files that were read to resolve `extends`. */
  readonly chain: readonly string[]
}

/** TypeScript's codes for a base configuration that is missing, unreadable or circular. */
const BROKEN_EXTENDS_CODES = new Set([5083, 6053, 18000])

/**
 * Reads the `tsconfig.json` settings for a file. JavaScript files and installed packages use
 * defaults.
 * @param isProgram Whether the file is part of a program, which its project may start with ts-node.
 * @throws SyntaxError if the configuration, or one that it extends, cannot be read.
 */
export function readProject(
  ts: TypeScript,
  path: string,
  inputs: InputTracker,
  isProgram: boolean,
): Project {
  if (!isTypeScript(path))
    return { options: { alwaysStrict: false }, modules: 'node', aliases: null }
  const config = isInstalled(path) ? null : findConfig(ts, path, inputs)
  if (config === null) return { options: {}, modules: 'esm', aliases: null }

  const options = {
    ...config.options,
    ...(isProgram && readTsNodeOptions(ts, config, path, inputs)),
  }
  const { ModuleKind, ScriptTarget, JsxEmit } = ts
  const { module, paths, baseUrl, jsx } = options
  const isNode =
    module !== undefined && module >= ModuleKind.Node16 && module <= ModuleKind.NodeNext
  // TypeScript 6 changed the defaults of target, strict and esModuleInterop.
  const version = inputs.readNearestField(
    join('node_modules', 'typescript', 'package.json'),
    path,
    'version',
  )
  const hasNewDefaults = !(Number.parseInt(String(version), 10) < 6)
  const target =
    options.target ?? (hasNewDefaults || isNode ? ScriptTarget.ESNext : ScriptTarget.ES2015)
  const strict = options.strict ?? hasNewDefaults
  const hasInterop = options.esModuleInterop ?? (hasNewDefaults || isNode)
  // Either ts-node or another tool may run such a file, so the imports of both formats must work.
  const hasTwoFormats = module === ModuleKind.CommonJS && config.options.module !== module
  return {
    hasTwoFormats,
    hasRawNamespaces: hasTwoFormats && !hasInterop,
    options: {
      experimentalDecorators: options.experimentalDecorators ?? false,
      emitDecoratorMetadata: options.emitDecoratorMetadata ?? false,
      useDefineForClassFields: options.useDefineForClassFields ?? target >= ScriptTarget.ES2022,
      verbatimModuleSyntax: options.verbatimModuleSyntax ?? false,
      strictNullChecks: options.strictNullChecks ?? strict,
      esModuleInterop: hasInterop || hasTwoFormats,
      ...(jsx === JsxEmit.React && { jsx }),
      ...(options.jsxFactory && { jsxFactory: options.jsxFactory }),
      ...(options.jsxFragmentFactory && { jsxFragmentFactory: options.jsxFragmentFactory }),
      ...(options.jsxImportSource && { jsxImportSource: options.jsxImportSource }),
    },
    modules: isNode ? 'node' : module === ModuleKind.CommonJS ? 'commonjs' : 'esm',
    aliases:
      paths === undefined && baseUrl === undefined
        ? null
        : {
            paths: paths ?? {},
            base: baseUrl ?? String(options.pathsBasePath),
            hasBaseUrl: !!baseUrl,
          },
  }
}

/** As in ts-node, the first file in the chain of `extends` that has such options supplies all. */
function readTsNodeOptions(
  ts: TypeScript,
  { chain }: Config,
  path: string,
  inputs: InputTracker,
): ts.CompilerOptions {
  const read = (file: string) => ts.parseConfigFileTextToJson(file, inputs.read(file) ?? '').config
  const declared = chain.map((file) => read(file)?.['ts-node']?.compilerOptions).find(Boolean)
  if (declared === undefined) return {}
  const folder = dirname(chain[0]!)
  const { options } = ts.convertCompilerOptionsFromJson(declared, folder)
  const isModulePackage = inputs.readNearestField('package.json', path, 'type') === 'module'
  // Node.js would not load this file as CommonJS, so the options are meant for other files.
  if (isModulePackage && options.module === ts.ModuleKind.CommonJS) return {}
  return { ...options, ...(options.paths && { pathsBasePath: folder }) }
}

/** The nearest `tsconfig.json`, or the project among its `references` that includes the file. */
function findConfig(ts: TypeScript, path: string, inputs: InputTracker): Config | null {
  const nearest = inputs.readNearest('tsconfig.json', path)
  if (nearest === null) return null
  const config = parseConfig(ts, nearest.path, inputs, false)
  if (config.projectReferences === undefined) return config
  const references = config.projectReferences.map(ts.resolveProjectReferencePath)
  for (const candidate of [nearest.path, ...references]) {
    const parsed = parseConfig(ts, candidate, inputs, true)
    if (parsed.fileNames.some((name) => resolve(name) === path)) return parsed
  }
  return config
}

function parseConfig(
  ts: TypeScript,
  path: string,
  inputs: InputTracker,
  listsFiles: boolean,
): Config {
  const chain: string[] = []
  const host: ts.ParseConfigHost = {
    useCaseSensitiveFileNames: ts.sys.useCaseSensitiveFileNames,
    readDirectory: listsFiles ? ts.sys.readDirectory : () => [],
    fileExists: (file) => inputs.read(file) !== undefined,
    readFile(file) {
      chain.push(file)
      return inputs.read(file)
    },
  }
  const fail = ({ messageText }: ts.Diagnostic) =>
    new SyntaxError(`${path} cannot be read: ${ts.flattenDiagnosticMessageText(messageText, ' ')}`)
  const { config, error } = ts.readConfigFile(path.replaceAll('\\', '/'), host.readFile)
  if (error !== undefined) throw fail(error)
  const parsed = ts.parseJsonConfigFileContent(config, host, dirname(path), undefined, path)
  // Unknown options are left to tsc, because the project's TypeScript may be newer than this one.
  // Diagnostic codes below 2000 are syntax errors.
  const broken = parsed.errors.find(
    ({ code, file }) => BROKEN_EXTENDS_CODES.has(code) || (file && code < 2000),
  )
  if (broken !== undefined) throw fail(broken)
  return { ...parsed, chain }
}
