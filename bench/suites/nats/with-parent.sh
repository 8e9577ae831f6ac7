#!/bin/sh
# Runs nats-server so that Linux kills it when its parent ends, even by SIGKILL.
exec setpriv --pdeathsig KILL -- "${NATS_SERVER:-nats-server}" "$@"
