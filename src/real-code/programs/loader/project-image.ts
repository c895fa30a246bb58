// Maps a project's real files to the virtual paths that programs see, and compiles them on demand.

import Module from 'node:module'
import { dirname, join, posix, relative } from 'node:path'
import {
  areUnchanged,
  findFolderWith,
  isInstalled,
  isTypeScript,
  readStamp,
} from '../../../platform/compiler/files.ts'
import { type ImportKind, resolveModule } from '../../../platform/compiler/resolve.ts'
import { createProgressLog } from '../../../platform/progress/progress-log.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { withoutDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import { type Compiled, compileProgramFile, compileScript, compileWrittenFile } from './compiler.ts'
import { watchFile } from './watch-mode.ts'

/** The virtual path at which programs see their project. */
export const imageFolder = '/app'

/** A package outside the project's folder: a workspace package, or one installed above it. */
export interface ExternalPackage {
  readonly virtualFolder: string
  readonly realFolder: string
}

/** A file that the option `files` or the program itself has put on a simulated disk. */
export interface WrittenFile {
  readonly virtualPath: string
  readonly text: string
}

type ResolvedImports = Record<ImportKind, Map<string, SourceFile | null>>

function toVirtualPath(root: string, path: string): string {
  const relativePath = relative(root, path).replaceAll('\\', '/')
  return posix.join(imageFolder, relativePath.replace(/^\.\.\/.*?(?=node_modules\/)/, ''))
}

function findExternalPackage(root: string, path: string): ExternalPackage | null {
  const isOutside = (folder: string, inner: string) =>
    /^\.\.([\\/]|$)/.test(relative(folder, inner))
  if (!isOutside(root, path)) return null
  // A folder that also contains the project has no place of its own among the virtual paths.
  const realFolder = [findFolderWith('package.json', path), dirname(path)].find(
    (folder) => folder !== null && isOutside(folder, root),
  )
  return realFolder ? { virtualFolder: toVirtualPath(root, realFolder), realFolder } : null
}

/** A file of a program, compiled once for all runs. */
export class SourceFile {
  readonly path: string
  /** The path as the program sees it. `folder` is its directory. */
  readonly virtualPath: string
  readonly folder: string
  /** The file's package, if it is not below `/app` on the real disk. */
  readonly externalPackage: ExternalPackage | null
  readonly image: ProjectImage
  /** The text of a file that exists only on a simulated disk. */
  readonly writtenText: string | undefined
  private readonly resolvedImports: ResolvedImports
  private cachedCompiled: Compiled | null = null
  private transformed: { readonly text: string; readonly compiled: Compiled } | null = null
  /** The file's size and ctime when it was compiled. */
  private compiledFileStamp = ''

  constructor(image: ProjectImage, path: string, written?: WrittenFile) {
    this.image = image
    this.path = path
    this.writtenText = written?.text
    this.virtualPath = written?.virtualPath ?? image.toVirtualPath(path)
    this.externalPackage = written
      ? null
      : withoutDeterminismGuard(() => findExternalPackage(image.root, path))
    this.resolvedImports = image.getResolvedImports(path)
    this.folder = posix.dirname(this.virtualPath)
  }

  get compiled(): Compiled {
    watchFile(this.path)
    this.cachedCompiled ??= withoutDeterminismGuard(() => {
      if (this.writtenText !== undefined) return compileWrittenFile(this.path, this.writtenText)
      this.compiledFileStamp = readStamp(this.path)
      return compileProgramFile(this.path)
    })
    return this.cachedCompiled
  }

  /** Recompiles the file as an ES module, regardless of its configuration. */
  compileAsModule(): void {
    this.cachedCompiled = withoutDeterminismGuard(() => compileProgramFile(this.path, true))
  }

  /** Compiles what a `require` hook has made of the file. The latest result is cached. */
  compileText(text: string): Compiled {
    if (this.transformed?.text !== text)
      this.transformed = {
        text,
        compiled: withoutDeterminismGuard(() => compileScript(this.path, text)),
      }
    return this.transformed.compiled
  }

  /** Whether the file, its configuration or the targets of its imports have changed. */
  get isStale(): boolean {
    // Packages have thousands of files that rarely change, so compare stamps instead of contents.
    if (isInstalled(this.path))
      return this.cachedCompiled !== null && this.compiledFileStamp !== readStamp(this.path)
    if (this.cachedCompiled !== null && !areUnchanged(this.cachedCompiled.inputs)) return true
    return (['require', 'import'] as const).some((kind) =>
      [...this.resolvedImports[kind]].some(
        ([specifier, source]) => this.findPath(specifier, kind) !== (source?.path ?? null),
      ),
    )
  }

  /** Resolves a specifier imported by this file; `null` if it cannot be resolved. */
  resolve(specifier: string, kind: ImportKind): SourceFile | null {
    return getOrCreate(this.resolvedImports[kind], specifier, () => {
      const path = withoutDeterminismGuard(() => this.findPath(specifier, kind))
      return path === null ? null : this.image.source(path)
    })
  }

  private findPath(specifier: string, kind: ImportKind): string | null {
    const importer = { path: this.path, aliases: this.cachedCompiled?.aliases ?? null }
    for (const name of listHostSpecifiers(this.image.realPath(specifier))) {
      const path = resolveModule(name, importer, kind)
      if (path !== null) return path
    }
    return null
  }
}

/**
 * Programs see Linux on x64, and ask for the package that has an addon's binary for it. Only the
 * package for the real machine is installed.
 */
function listHostSpecifiers(specifier: string): string[] {
  const emulatedTarget = /-linux-x64-gnu(?=$|\/)/
  if (!emulatedTarget.test(specifier)) return [specifier]
  const hostSpecifiers = ['', '-gnu', '-musl', '-msvc'].map((abi) =>
    specifier.replace(emulatedTarget, `-${process.platform}-${process.arch}${abi}`),
  )
  return [...hostSpecifiers, specifier]
}

const images = new Map<string, ProjectImage>()

/** A project's installed files, mapped under `/app` like a container image. */
export class ProjectImage {
  readonly root: string
  private readonly sources = new Map<string, SourceFile>()
  /** The latest version of each written file that a program has loaded, by virtual path. */
  private readonly writtenSources = new Map<string, SourceFile>()
  private readonly importsByFolder = new Map<string, ResolvedImports>()
  /** Maps each virtual folder that programs have loaded files from to its real folder. */
  private readonly folders = new Map<string, string>()

  /**
   * Returns the image of the package that contains `folder`. If any file has changed, creates a new
   * image, because a thread may outlive many edits. Existing scenarios keep their old image.
   */
  static forFolder(folder: string): ProjectImage {
    const root = findFolderWith('package.json', join(folder, 'package.json')) ?? folder
    const sources = images.get(root)?.sources.values()
    if (
      sources === undefined ||
      withoutDeterminismGuard(() => [...sources].some(({ isStale }) => isStale))
    )
      images.set(root, new ProjectImage(root))
    return images.get(root)!
  }

  private constructor(root: string) {
    this.root = root
    this.folders.set(imageFolder, root)
  }

  source(path: string): SourceFile {
    return getOrCreate(this.sources, path, () => {
      const source = new SourceFile(this, path)
      this.folders.set(source.folder, dirname(path))
      // A package may load any of its files by an absolute path, as `bindings` does for addons.
      const { externalPackage } = source
      if (externalPackage !== null)
        getOrCreate(this.folders, externalPackage.virtualFolder, () => externalPackage.realFolder)
      return source
    })
  }

  /** Installed JavaScript has no aliases, so the files of one folder share their resolutions. */
  getResolvedImports(path: string): ResolvedImports {
    const create = () => ({ require: new Map(), import: new Map() })
    if (!isInstalled(path) || isTypeScript(path)) return create()
    return getOrCreate(this.importsByFolder, dirname(path), create)
  }

  writtenSource(file: WrittenFile): SourceFile {
    const { virtualPath, text } = file
    if (this.writtenSources.get(virtualPath)?.writtenText !== text)
      this.writtenSources.set(virtualPath, new SourceFile(this, this.realPath(virtualPath), file))
    return this.writtenSources.get(virtualPath)!
  }

  toVirtualPath(path: string): string {
    return toVirtualPath(this.root, path)
  }

  /** The file at a real path, if a program has loaded it. */
  find(path: string): SourceFile | undefined {
    return this.sources.get(path)
  }

  /** Maps a virtual path or file URL to the real path. Other specifiers are returned unchanged. */
  realPath(specifier: string): string {
    const path = fromFileUrl(specifier)
    if (!path.startsWith('/')) return path
    for (let folder = posix.normalize(path); folder !== '/'; folder = posix.dirname(folder)) {
      const real = this.folders.get(folder)
      if (real !== undefined) return join(real, posix.relative(folder, path))
    }
    return path
  }
}

/** Converts a program's file URL to a path. Other specifiers are returned unchanged. */
export function fromFileUrl(specifier: string): string {
  return specifier.startsWith('file:') ? decodeURIComponent(new URL(specifier).pathname) : specifier
}

/** Returns true for a module that the runtime provides. */
export function isBuiltinModule(specifier: string): boolean {
  return Module.isBuiltin(specifier) || specifier === 'lightcone/probe'
}

/**
 * Compiles a file and its statically known imports, so that errors are found before any run.
 * @returns the files that compiled
 * @throws UsageError for a syntax error outside installed packages, whose broken files may never be
 *   loaded.
 */
export function precompile(entry: SourceFile): SourceFile[] {
  const sources = new Set([entry])
  const compiled: SourceFile[] = []
  const showProgress = createProgressLog()
  for (const source of sources)
    try {
      const { dependencies, inputs } = source.compiled
      compiled.push(source)
      showProgress(
        () =>
          `compiling ${posix.basename(entry.virtualPath)} and its imports; ${compiled.length} of at least ${sources.size} files`,
      )
      for (const path in inputs) if (inputs[path] !== null) watchFile(path)
      for (const [specifier, kind] of dependencies) {
        const dependency = isBuiltinModule(specifier) ? null : source.resolve(specifier, kind)
        if (dependency !== null && !dependency.path.endsWith('.node')) sources.add(dependency)
      }
    } catch (error) {
      if (!source.virtualPath.includes('/node_modules/')) throw error
    }
  const asyncCommonJsFiles = findAsyncModules(compiled).filter(
    (source) => !source.compiled.isModule,
  )
  if (asyncCommonJsFiles.length === 0) return compiled
  // CommonJS cannot await an import, so compile these files as ES modules, as Node would run them.
  for (const source of asyncCommonJsFiles) source.compileAsModule()
  return precompile(entry)
}

/** The files that have a top-level await, or reach one through static imports. */
function findAsyncModules(sources: readonly SourceFile[]): SourceFile[] {
  const awaiting = new Set(sources.filter(({ compiled }) => compiled.hasTopLevelAwait))
  for (const target of awaiting)
    for (const source of sources) {
      const { dependencies, staticImports } = source.compiled
      const importsTarget = dependencies.some(
        ([specifier, kind]) =>
          staticImports?.includes(specifier) &&
          !isBuiltinModule(specifier) &&
          source.resolve(specifier, kind) === target,
      )
      if (importsTarget) awaiting.add(source)
    }
  return [...awaiting]
}
