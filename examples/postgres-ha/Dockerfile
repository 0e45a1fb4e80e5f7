FROM debian:12-slim
RUN apt-get update && apt-get install -y --no-install-recommends postgresql-15 patroni python3-etcd etcd-server etcd-client \
 && mkdir /data && chown postgres /data
COPY --chmod=755 *.py pg_rewind /opt/member/
ENV PATH=/opt/member:/usr/lib/postgresql/15/bin:$PATH LANG=C.UTF-8 PATRONICTL_CONFIG_FILE=/patroni.yml
USER postgres
