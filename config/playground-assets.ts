import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { Plugin } from 'vite'
import { bundle } from '../src/platform/runner/loader/bundle.ts'

const folder = fileURLToPath(new URL('../src/front-ends/viewer/playground/', import.meta.url))

/**
 * Builds the playground, which contains the viewer, as a script of its own. As a second entry of
 * the viewer's build it would share chunks with it, and a page could not embed it.
 */
export const playgroundAssets: Plugin = {
  name: 'lightcone-playground',
  async generateBundle() {
    const { code } = await bundle(
      { input: `${folder}main.tsx`, platform: 'browser' },
      { format: 'es', minify: true, comments: false },
    )
    this.emitFile({ type: 'asset', fileName: 'play.js', source: code })
    this.emitFile({
      type: 'asset',
      fileName: 'play.css',
      source: readFileSync(`${folder}play.css`),
    })
  },
}
