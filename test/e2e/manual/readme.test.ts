import { describeShopPage } from './describe-shop-page.js'

describeShopPage('README.md')
