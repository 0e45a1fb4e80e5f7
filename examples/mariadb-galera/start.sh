# Starts a member. Galera's files and flags: https://galeracluster.com/library/documentation/crash-recovery.html
cd /var/lib/mysql
trap exit TERM
set -- --wsrep-on --wsrep-provider=/usr/lib/galera/libgalera_smm.so --binlog-format=row --innodb-autoinc-lock-mode=2 \
  --wsrep-cluster-address=gcomm://mariadb-1,mariadb-2,mariadb-3 --wsrep-node-address="$(hostname -i)" --wsrep-sst-method=rsync \
  --wsrep-provider-options=pc.wait_prim_timeout=P30D # By default, a member gives up after 30 s without a quorum.

if [ ! -e grastate.dat ]; then
  # An empty member founds a cluster only when it is told to, because the others would copy its empty database.
  until [ -e /tmp/first ] || mariadb-admin --silent --connect-timeout=2 -h mariadb ping; do sleep 1; done
  if [ -e /tmp/first ]; then
    mariadb-install-db --skip-test-db --auth-root-socket-user=mysql
    set -- "$@" --wsrep-new-cluster
  fi
elif ! grep -q 'uuid: *00000000-' grastate.dat; then
  # After a crash, only InnoDB knows the member's last transaction.
  if grep -q 'seqno: *-1' grastate.dat; then
    set -- "$@" --wsrep-start-position="$(mariadbd "$@" --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: //p')"
  fi
  # The member that was the last to stop has all data.
  if grep -q 'safe_to_bootstrap: 1' grastate.dat; then set -- "$@" --wsrep-new-cluster; fi
fi
exec mariadbd "$@"
