#!/bin/sh
# Runs nats-server so that Linux kills it when its parent ends, even by SIGKILL. Without util-linux, it just runs it.
set -- "${NATS_SERVER:-nats-server}" "$@"
if setpriv --pdeathsig KILL true; then exec setpriv --pdeathsig KILL -- "$@"; fi
exec "$@"
