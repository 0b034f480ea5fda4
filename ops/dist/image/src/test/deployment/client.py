"""Trades on the example exchange, and fails if an acknowledged order is lost or applied twice.

    client.py CLIENT_DIRECTORY COUNT_FILE [ENDPOINT...]

The file has the number of orders that earlier runs have placed. The program prints a line when it
has found exactly those in the cluster. It then trades until SIGTERM, and places 20 further orders.
"""

import signal
import struct
import sys
import time
from pathlib import Path

import synod

NEW_ORDER, DEFINE_ACCOUNT, DEFINE_INSTRUMENT, ACCOUNT_QUERY = 1, 11, 12, 23
HEADER, SYMBOL, TIMEOUT_S = struct.Struct("<HHHH"), b"ACME    ", 180


def encode(template, layout, *fields):
    block = struct.pack("<" + layout, *fields)
    return HEADER.pack(len(block), template, 7006, 1) + block


def execute(client, *message):
    """Returns the number of reports that the account has had."""
    reply = client.command(encode(*message), timeout=TIMEOUT_S)
    *_, reports, reason = struct.unpack_from("<qqqqB", reply.payload, HEADER.size)
    assert reason == 0, f"the exchange rejected {message} with reason {reason}"
    return reports


def check(reports, orders):
    """Each order has a report, and every second one trades with the one before, which adds two."""
    expected = orders + orders // 2 * 2
    assert reports == expected, f"{orders} orders make {expected} reports, but there are {reports}"


def trade(client, orders):
    order = 0, b"%d" % orders, SYMBOL, 5, 1, 0, orders % 2, 0, 0, 0, 0, 0, b""
    reports = execute(client, NEW_ORDER, "q40s8sqqq6B16s", *order)
    check(reports, orders + 1)
    time.sleep(0.05)
    return orders + 1


def main(directory, count_file, *endpoints):
    config, count, signals = synod.Config.load(directory), Path(count_file), []
    config.endpoints = endpoints or config.endpoints
    config.connect_timeout, config.node_timeout = TIMEOUT_S, 3
    signal.signal(signal.SIGTERM, lambda *_: signals.append(True))
    orders = int(count.read_text())
    with synod.Client(config) as client:
        if orders == 0:
            execute(client, DEFINE_INSTRUMENT, "8sqqqq", SYMBOL, 1, 1, 1, 10)
            limits = 1000, 1000, 10**6, 100, 10**6, 10**6
            execute(client, DEFINE_ACCOUNT, "32sqqqiqiB", b"operator", *limits, 0)
        state = client.query(encode(ACCOUNT_QUERY, "32s", b""), timeout=TIMEOUT_S)
        check(struct.unpack_from("<qq", state.payload, HEADER.size)[1], orders)
        print(f"the cluster has all {orders} orders", flush=True)
        while not signals:
            orders = trade(client, orders)
        for _ in range(20):
            orders = trade(client, orders)
    count.write_text(str(orders))


main(*sys.argv[1:])
