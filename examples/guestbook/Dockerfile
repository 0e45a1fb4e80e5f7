FROM busybox:1.36
COPY --chmod=555 index.cgi /www/cgi-bin/index.cgi
ARG TITLE=Guestbook
ENV TITLE=$TITLE
# As process 1, this httpd ignores SIGTERM.
STOPSIGNAL SIGKILL
CMD ["httpd", "-f", "-p", "80", "-h", "/www"]
