import { fileURLToPath } from 'node:url'
import { defineConfig } from 'vite'
import { views } from './view-scripts.ts'

const noTransitions = fileURLToPath(
  new URL('../src/viewer/diagram/no-transitions.ts', import.meta.url),
)

// The page that `--report` writes: one module and one style sheet, which the command puts into each
// report.
export default defineConfig({
  plugins: [views],
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
  resolve: {
    alias: { 'd3-interpolate': noTransitions, 'd3-transition': noTransitions },
  },
  build: {
    outDir: 'dist/viewer',
    emptyOutDir: false,
    modulePreload: false,
    target: 'es2022',
    cssCodeSplit: false,
    license: { fileName: 'page-licences.md' },
    // For a library Vite keeps white space and comments: 10 kB of each report, compressed.
    rolldownOptions: { output: { minify: true, comments: false } },
    lib: {
      entry: 'src/viewer/main.tsx',
      formats: ['es'],
      fileName: () => 'page.js',
      cssFileName: 'page',
    },
  },
})
