"""Runs the guide, the example and the blocking client against a real node."""

import dataclasses
import os
import re
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from conftest import PATIENCE, ROOT, run_synod

import synod

PACKAGE = ROOT / "engine/clients/python"
GUIDE = (ROOT / "engine/docs/guides/python.md").read_text()


def python(*args):
    environment = {**os.environ, "PYTHONPATH": str(PACKAGE)}
    command = [sys.executable, "-W", "error", *args]
    return subprocess.Popen(
        command, env=environment, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
    )


def finish(process):
    try:
        output = process.communicate(timeout=PATIENCE)[0]
    finally:
        process.kill()
    assert process.returncode == 0, output
    return output


def test_the_guide(venue):
    examples = re.findall(r"```python\n(.*?)```", GUIDE.replace("/tmp/venue", str(venue)), re.S)
    quick_start, pipelined, feed = [finish(python("-c", example)) for example in examples]
    assert re.fullmatch(r"applied in instance \d+\nDEMO is listed: True\n", quick_start)
    assert pipelined == "1000\n"
    assert re.fullmatch(r"1 b.*\n", feed)


def test_the_example_trades(venue):
    trade = PACKAGE / "examples/trade.py"
    seller = python(trade, venue / "client-bob", "sell", "100", "ACME", "99.50")
    try:
        assert seller.stdout.readline() == "1 NEW sell 100 ACME at 99.5000, 100 open\n"
        bought = finish(python(trade, venue / "client-ann", "buy", "100", "ACME", "100"))
        assert bought.endswith("2 TRADE buy 100 ACME at 99.5000, 0 open\n")
        assert finish(seller) == "2 TRADE sell 100 ACME at 99.5000, 0 open\n"
    finally:
        seller.kill()


def test_threads_share_a_client(venue):
    def send(_):
        futures = [client.submit(b"") for _ in range(500)]
        return [future.result().sequence for future in futures] + [client.command(b"").sequence]

    with synod.Client(venue / "client-ann", window=64) as client, ThreadPoolExecutor(4) as pool:
        batches = list(pool.map(send, range(4)))
    assert all(batch == sorted(batch) for batch in batches)
    assert sorted(sum(batches, [])) == [*range(1, 2005)]


def test_a_resumed_session_repeats_a_reply_until_it_is_closed(venue):
    first = synod.Client(venue / "client-ann")
    reply = first.command(b"a")
    with synod.Client(venue / "client-ann", resume=first.detach(), resume_from=1) as second:
        assert second.command(b"a").payload == reply.payload
        assert second.command(b"b").sequence == 2
    with pytest.raises(synod.SessionEndedError):
        synod.Client(venue / "client-ann", resume=second.token)


def test_an_idle_client_outlives_the_session_timeout(venue):
    with synod.Client(venue / "client-ann") as client:
        time.sleep(1.6 * client._session.link.session_timeout)
        assert client.command(b"").sequence == 1


def test_names_the_fault_of_a_certificate_or_a_cluster_id(venue, tmp_path):
    good = synod.Config.load(venue / "client-ann")

    def issue(cluster_id):
        directory = tmp_path / str(cluster_id)
        run_synod("init", directory, "--hosts=127.0.0.1", f"--set=cluster.id={cluster_id}")
        return synod.Config.load(directory / "client-app").tls

    foreign, other = issue(good.cluster_id), issue(good.cluster_id + 1)
    for change, cause in [
        ({"cluster_id": good.cluster_id + 1}, f"belongs to cluster {good.cluster_id}"),
        ({"tls": None}, "requires TLS"),
        ({"tls": foreign}, "certificate that does not verify"),
        ({"tls": dataclasses.replace(foreign, ca=good.tls.ca)}, "authority is unknown"),
        ({"tls": dataclasses.replace(other, ca=good.tls.ca)}, "not for a member of cluster"),
    ]:
        with pytest.raises(synod.ConnectError, match=f"every node refuses.*{cause}"):
            synod.Client(dataclasses.replace(good, connect_timeout=PATIENCE, **change))
