import { describeShopPage } from './describe-shop-page.js'

describeShopPage('docs/tutorial.md')
