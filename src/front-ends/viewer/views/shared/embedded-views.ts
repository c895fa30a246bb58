import * as hooks from 'preact/hooks'
import * as jsx from 'preact/jsx-runtime'
import type { ProtocolView } from './protocol-view.ts'

/** Modules that the page provides, so that view bundles need not include them. */
const sharedModules: Readonly<Record<string, unknown>> = {
  'preact/hooks': hooks,
  'preact/jsx-runtime': jsx,
}

type ViewModuleFactory = (
  module: { exports: ProtocolView | null },
  require: (name: string) => unknown,
) => void

declare global {
  /** Each embedded view script appends its factory. */
  var lightconeViews: readonly ViewModuleFactory[] | undefined
}

/** The views of the protocols in this run. */
export const embeddedViews: readonly ProtocolView[] = (globalThis.lightconeViews ?? []).map(
  (script) => {
    const module = { exports: null as ProtocolView | null }
    script(module, (name) => sharedModules[name])
    return module.exports!
  },
)
