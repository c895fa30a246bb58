import { defineConfig } from 'vite'
import { formatLicenceNotices } from '../src/platform/runner/loader/licence-notices.ts'
import { playgroundAssets } from './playground-assets.ts'
import { viewScripts } from './view-scripts.ts'

// Builds the viewer: one script and one style sheet, which `--report` embeds in each HTML report.
export default defineConfig({
  plugins: [viewScripts, playgroundAssets],
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
  build: {
    outDir: 'dist/viewer',
    emptyOutDir: false,
    modulePreload: false,
    target: 'es2022',
    cssCodeSplit: false,
    // In library mode, Vite keeps whitespace and comments, which would add 10 kB to each compressed
    // report.
    rolldownOptions: {
      output: {
        minify: true,
        comments: false,
        postFooter: ({ moduleIds }) => formatLicenceNotices(moduleIds),
      },
    },
    lib: {
      entry: 'src/front-ends/viewer/main.tsx',
      formats: ['es'],
      fileName: () => 'page.js',
      cssFileName: 'page',
    },
  },
})
