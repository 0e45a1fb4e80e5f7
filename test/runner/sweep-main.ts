// Removes the labs that killed tests have left behind.
import { Lab } from '../lab/lab.js'

await Lab.sweep()
