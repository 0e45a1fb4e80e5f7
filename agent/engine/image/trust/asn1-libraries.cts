import type * as ber from 'asn1js'
import type * as schema from '@peculiar/asn1-schema'
import type * as x509 from '@peculiar/asn1-x509'
import type * as cms from '@peculiar/asn1-cms'
import type * as tsp from '@peculiar/asn1-tsp'

/**
 * Loads the libraries for ASN.1, which only hosts that check certificates need. This file is CommonJS, because only
 * `require` loads a module late and synchronously, both in the bundle and from the sources.
 */
export = function loadAsn1Libraries() {
  return {
    ber: require('asn1js') as typeof ber,
    schema: require('@peculiar/asn1-schema') as typeof schema,
    x509: require('@peculiar/asn1-x509') as typeof x509,
    cms: require('@peculiar/asn1-cms') as typeof cms,
    tsp: require('@peculiar/asn1-tsp') as typeof tsp,
  }
}
