import { render } from 'preact'
import { keepFocus } from './controls/focus-keeper.ts'
import { readEmbeddedData } from './embedded-data.ts'
import { Page } from './page.tsx'
import { Viewer } from './viewer.ts'
import './style/page.css'
import { getErrorMessage } from '../../simulator/kernel/errors.ts'

const root = document.getElementById('page')!
keepFocus(root)
try {
  const viewer = new Viewer(await readEmbeddedData())
  render(<Page viewer={viewer} />, root)
} catch (error) {
  root.textContent = `This page cannot be shown: ${getErrorMessage(error)}`
  throw error
}
