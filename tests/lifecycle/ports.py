"""Ports of loopback for the servers that tests start, while other tests run beside them."""

import atexit
import socket


def reserve_port(port=0):
    """It stays bound and never listens. So a server can take the port, and nobody else gets it while that server is stopped."""
    kept = socket.socket()
    atexit.register(kept.close)
    kept.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    kept.bind(("127.0.0.1", port))
    return kept.getsockname()[1]
