// Published declarations reach this type, so its file must not import those of the compiler.

/** The facts about a source file that decide how it is compiled and linked. */
export interface ModuleSyntax {
  readonly hasImportOrExport: boolean
  /** `export = value`, which exists only in CommonJS. */
  hasExportEquals: boolean
  hasTopLevelAwait: boolean
  hasImportMeta: boolean
  hasDynamicImport: boolean
  hasDecorators: boolean
  /**
   * Whether it decorates a parameter or a `declare` or `abstract` field, which standard decorators
   * do not allow.
   */
  hasLegacyDecorators: boolean
  /** The specifiers of its `import` and `export … from` statements, types included. */
  readonly staticImports: string[]
  /** The names imported from each specifier; `null` where the whole namespace is used. */
  readonly importedNames: Record<string, string[] | null>
}
