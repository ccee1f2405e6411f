# An image of flip, from the archive of `bin/package tar`. docs/start/install.md says how to build and run it.
# The nft of Debian 12 would crash on the firewall of a newer host, which would cost flip its kernel lease.
FROM debian:13-slim

# Witnesses and alerts use ssh, and curl with TLS.
RUN apt-get update \
    && apt-get install -y --no-install-recommends ca-certificates curl iproute2 nftables openssh-client tini \
    && rm -rf /var/lib/apt/lists/*

# The context is the folder with the archive.
ARG ARCHIVE=flip-3.0.0-rc1-linux-x86_64.tar.gz
RUN --mount=type=bind,target=/dist \
    tar -xzf "/dist/$ARCHIVE" -C /usr/local --strip-components=1 --no-overwrite-dir \
    && mkdir /etc/flip /var/cache/flip \
    && mkdir -m 700 /var/lib/flip \
    && FLIP_ARCHIVE=now flip --version

VOLUME /var/lib/flip
# tini collects the processes that scripts leave behind. Only the agent gets the TERM, and hands over.
ENTRYPOINT ["tini", "--", "flip"]
CMD ["agent"]
