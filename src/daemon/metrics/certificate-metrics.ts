import type { HttpCertificateStatus } from '#model/http/http-status.js'
import { MetricsWriter } from './metrics-writer.js'

export const helps = {
  skep_http_certificate_expiry_timestamp_seconds: 'The end of the certificate of a name, in Unix seconds, or 0',
  skep_http_certificate_expiring: 'Whether the certificate of a name ends soon or has ended',
  skep_http_certificate_failed: 'Whether the last attempt to get a certificate for a name has failed',
}

/** The state of the routes' certificates. */
export function certificateMetrics(all: readonly HttpCertificateStatus[]): string {
  const writer = new MetricsWriter(helps)
  for (const { Name: name, Source: source, State: state, NotAfter: end, Error: error } of all) {
    const labels = { name, source }
    writer.add('skep_http_certificate_expiry_timestamp_seconds', labels, end === undefined ? 0 : Date.parse(end) / 1000)
    writer.add('skep_http_certificate_expiring', labels, Number(state === 'expiring' || state === 'expired'))
    writer.add('skep_http_certificate_failed', labels, Number(error !== undefined))
  }
  return writer.text()
}
