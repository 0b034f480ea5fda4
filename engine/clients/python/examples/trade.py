#!/usr/bin/env python3
"""Places an order on the example exchange, and prints its execution reports.

    trade.py /tmp/venue/client-ann buy 100 ACME 99.50

It runs until the order is closed. Ctrl-C ends the session, which cancels the order.
The messages are those of engine/examples/exchange/src/main/resources/sbe/exchange.xml.
"""

import argparse
import struct
import uuid
from collections import namedtuple
from collections.abc import Iterator
from decimal import Decimal

import synod

HEADER = struct.Struct("<HHHH")
RESULT = struct.Struct("<qqqqB")
REPORT = struct.Struct("<qqq40s40sq8s8q7Bq16si")
NEW_ORDER, EXECUTION_REPORT = 1, 32
PRICE_UNIT = Decimal("0.0001")
SIDES = ["buy", "sell"]
TYPES = "NEW TRADE REPLACED CANCELLED EXPIRED REJECTED CANCEL_REJECTED REPLACE_REJECTED".split()

Report = namedtuple(
    "Report",
    "sequence time_ns order_id client_order_id orig_client_order_id reference symbol price "
    "quantity filled filled_notional leaves trade_id last_price last_quantity "
    "exec_type status reason side order_type time_in_force aggressor expire_time_ns label tag",
)


def encode(template: int, layout: str = "", *fields: int | bytes) -> bytes:
    block = struct.pack("<" + layout, *fields)
    return HEADER.pack(len(block), template, 7006, 1) + block


def execute(client: synod.Client, command: bytes) -> None:
    *_, reason = RESULT.unpack_from(client.command(command).payload, HEADER.size)
    if reason:
        raise SystemExit(f"rejected with reason {reason}; see Reason in exchange.xml")


def reports(feed: synod.Subscriber) -> Iterator[Report]:
    """Skips the market data, and the reports of other accounts, which arrive empty."""
    for event in feed:
        if event.payload and HEADER.unpack_from(event.payload)[1] == EXECUTION_REPORT:
            yield Report(*REPORT.unpack_from(event.payload, HEADER.size))


def describe(report: Report) -> str:
    trade = TYPES[report.exec_type] == "TRADE"
    quantity = report.last_quantity if trade else report.quantity
    price = (report.last_price if trade else report.price) * PRICE_UNIT
    return (
        f"{report.sequence} {TYPES[report.exec_type]} {SIDES[report.side]} {quantity} "
        f"{report.symbol.decode().strip()} at {price}, {report.leaves} open"
    )


def main() -> None:
    parser = argparse.ArgumentParser(description="Places an order on the example exchange.")
    parser.add_argument("directory", help="the account's client directory")
    parser.add_argument("side", choices=SIDES)
    parser.add_argument("quantity", type=int)
    parser.add_argument("symbol")
    parser.add_argument("price", type=Decimal)
    args = parser.parse_args()

    order_id, symbol = uuid.uuid4().hex.encode(), args.symbol.encode().ljust(8)
    price, side = int(args.price / PRICE_UNIT), SIDES.index(args.side)
    # The zeros make it a limit order that is good till cancelled. The 1 cancels on disconnect.
    order = 0, order_id, symbol, price, args.quantity, 0, side, 0, 0, 0, 1, 0, b""
    with synod.Subscriber(args.directory) as feed, synod.Client(args.directory) as client:
        execute(client, encode(NEW_ORDER, "q40s8sqqq6B16s", *order))
        for report in reports(feed):
            if report.client_order_id.rstrip(b"\0") == order_id:
                print(describe(report), flush=True)
                if report.leaves == 0:
                    break


if __name__ == "__main__":
    try:
        main()
    except synod.SynodError as error:
        raise SystemExit(error)
    except KeyboardInterrupt:
        raise SystemExit(130)
