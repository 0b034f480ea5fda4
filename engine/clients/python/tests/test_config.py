"""Checks the directory loader, and the errors of a client that cannot connect."""

import socket
from pathlib import Path

import pytest

import synod

VALID = "cluster.id=7\nmembers=a:1\n"
TLS = "tls.certificate.file=c\ntls.key.file=k\ntls.ca.file=a\n"


def test_loads_a_directory(tmp_path):
    members = " members = 1=a:9000/server, 2=[fd00::1]:9100 ,balancer:1\r\n"
    text = f"# cluster.id=8\n\ncluster.id = 7\n#members=b:2\nother=x\n{members}{TLS}"
    (tmp_path / "cluster.properties").write_text(text)
    tls = synod.Tls(tmp_path / "c", tmp_path / "k", tmp_path / "a")
    expected = synod.Config(["a:9000", "[fd00::1]:9100", "balancer:1"], 7, tls)
    assert synod.Config.load(tmp_path) == expected


def test_skips_byte_order_marks(tmp_path: Path) -> None:
    text = "\ufeffcluster.id=7\r\n\ufeffmembers=a:1\r\n"
    (tmp_path / "cluster.properties").write_bytes(text.encode())
    assert synod.Config.load(tmp_path) == synod.Config(["a:1"], 7)


@pytest.mark.parametrize(
    "text, cause",
    [
        (None, "cannot read .*cluster.properties.*synod init"),
        ("\xff", "cluster.properties is not UTF-8 text; save it as UTF-8"),
        ("members=a:1", "lacks cluster.id"),
        ("cluster.id=7", "lacks members"),
        (VALID + "cluster.id=x", "not a number"),
        (VALID + "cluster.id=" + "9" * 19, "64 bits"),
        (VALID + "members=a", "'a' is not an address"),
        (VALID + "members=a:65536", "not an address"),
        (VALID + "members=fd00::1:9000", "not an address"),
        (VALID + "tls.key.file=k", "lacks tls.certificate.file"),
        (VALID + TLS.replace("=k", "=missing"), "missing"),
        (VALID + TLS, "cannot load the authorities"),
    ],
)
def test_names_the_fault_of_a_directory(tmp_path, text, cause):
    for name in "cka":
        (tmp_path / name).write_text("not PEM")
    if text:
        (tmp_path / "cluster.properties").write_text(text, "latin-1")
    with pytest.raises(synod.ConfigError, match=cause):
        synod.Client(tmp_path)


@pytest.mark.parametrize("create", [synod.Client, synod.Subscriber])
@pytest.mark.parametrize("listen, cause", [(False, "cannot be reached"), (True, "does not answer")])
def test_gives_up_on_a_wrong_address(create, listen, cause):
    with socket.socket() as other:
        other.bind(("127.0.0.1", 0))
        if listen:
            other.listen()
        address = f"127.0.0.1:{other.getsockname()[1]}"
        with pytest.raises(synod.ConnectError, match=f"{address} {cause}"):
            create(synod.Config([address], connect_timeout=0.5))


@pytest.mark.parametrize("name", ["member/a:1", "-a", "ann\n", "a" * 65])
def test_an_invalid_name_is_refused(name):
    with pytest.raises(synod.ConfigError, match="must start with a letter"):
        synod.Client(synod.Config(["a:1"], name=name))
