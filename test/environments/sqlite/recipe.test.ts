import { it } from 'vitest'
import { checkRecipes, sqliteRecipe } from '../servers/recipes.ts'
import { betterSqlite3 } from './drivers.mjs'

it('the recipe passes, and its reports show the SQL after each diff', () => {
  checkRecipes([sqliteRecipe], { 'better-sqlite3': betterSqlite3 })
})
