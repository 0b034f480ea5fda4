"""Keeps opening silent connections from 127.0.0.2 to some ports of 127.0.0.1.

Usage: flood.py PORT...
"""

import contextlib
import itertools
import socket
import sys
import time
from collections import deque

MAX_OPEN = 3000
INTERVAL_S = 0.005

connections = deque()
for port in itertools.cycle(sys.argv[1:]):
    # The node may be down.
    with contextlib.suppress(OSError):
        connections.append(socket.create_connection(("127.0.0.1", int(port)), 1, ("127.0.0.2", 0)))
    if len(connections) > MAX_OPEN:
        connections.popleft().close()
    time.sleep(INTERVAL_S)
