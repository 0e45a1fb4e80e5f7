/**
 * Templates of `docker inspect` may name a field as Go's types do, where JSON has another name (`api/types` of moby,
 * and `specs-go/v1` of the OCI image specification). The JSON name for each such Go name.
 */
export const jsonNameOfGoField: ReadonlyMap<string, string> = new Map(
  Object.entries({
    ID: 'Id',
    HostIP: 'HostIp',
    NanoCPUs: 'NanoCpus',
    CPUCount: 'CpuCount',
    CPUPercent: 'CpuPercent',
    CPUPeriod: 'CpuPeriod',
    CPUQuota: 'CpuQuota',
    CPURealtimePeriod: 'CpuRealtimePeriod',
    CPURealtimeRuntime: 'CpuRealtimeRuntime',
    CPUShares: 'CpuShares',
    DNS: 'Dns',
    DNSOptions: 'DnsOptions',
    DNSSearch: 'DnsSearch',
    Annotations: 'annotations',
    Architecture: 'architecture',
    Digest: 'digest',
    MediaType: 'mediaType',
    OS: 'os',
    Platform: 'platform',
    Size: 'size',
    Variant: 'variant',
  }),
)
