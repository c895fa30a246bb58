import { render } from 'preact'
import type { SiteContents } from '../exercises/site-parts.ts'
import { loadChunk } from './chunk-loader.ts'
import { Classroom } from './classroom.ts'
import { Page } from './page.tsx'
import './style/page.css'

const root = document.getElementById('page')!
loadChunk<SiteContents>('contents').then(
  (contents) => render(<Page classroom={new Classroom(contents)} />, root),
  (error: Error) => {
    root.textContent = `This page cannot be shown: ${error.message}`
  },
)
