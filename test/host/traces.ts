/** Lists what skep changes in the running system: nothing, once it is removed. */
export const tracesInKernel = `
  ip -br link | grep -E '^(sk|br-)'
  ip rule | grep -vE 'lookup (local|main|default)'
  { nft list ruleset; iptables-save; ip6tables-save; } | grep skep
  cat /proc/self/mountinfo /sys/kernel/security/apparmor/profiles | grep skep
  find /sys/fs/cgroup /run -name '*skep*'
  ps -eo args | grep -E '[c]onmon|[s]kepd'
  ip route show table all | grep -E 'table [0-9]'
  grep -H 1 /proc/sys/net/ipv4/ip_forward
  true`
