FROM busybox
COPY --chmod=755 serve /bin/serve
ARG VERSION
ENV VERSION=$VERSION
EXPOSE 80
CMD ["/bin/serve"]
