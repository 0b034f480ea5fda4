"""Describes a cluster, and loads the client directory."""

import os
import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from ._errors import ConfigError

_MEMBER = re.compile(r"(?:(\d{1,5})\s*=\s*)?(\[[^\]\s]+\]|[^\s:=/\[\]]+):(\d{1,5})(?:/(\S+))?")
_TLS_NAMES = ("tls.certificate.file", "tls.key.file", "tls.ca.file")
_REMEDY = "use a client's directory from `synod init` or `synod cert issue`"


def read_lines(file: str | os.PathLike[str]) -> list[str]:
    """Returns the lines of a file in a client's directory, or raises ConfigError."""
    try:
        text = Path(file).read_text("utf-8")
    except UnicodeError:
        raise ConfigError(f"{file} is not UTF-8 text; save it as UTF-8") from None
    except (OSError, ValueError) as error:
        cause = getattr(error, "strerror", error)
        raise ConfigError(f"cannot read {file}: {cause}; {_REMEDY}") from None
    # Files that were joined can have a byte order mark on any line.
    return [line.lstrip("\ufeff") for line in text.split("\n")]


class Member(NamedTuple):
    """An entry of a list of members. Its id is 0 if the list has only an address."""

    id: int
    address: str
    role: str

    @classmethod
    def parse(cls, entry: str) -> "Member":
        """Parses `[ID=]HOST:PORT[/ROLE]`, or raises ConfigError."""
        match = _MEMBER.fullmatch(entry.strip())
        if not match or not 0 < int(match[3]) < 65536 or int(match[1] or 0) > 65535:
            raise ConfigError(f"{entry[:300]!r} is not an address; write HOST:PORT or [IPV6]:PORT")
        return cls(int(match[1] or 0), f"{match[2]}:{match[3]}", (match[4] or "server").lower())


@dataclass(frozen=True)
class Tls:
    """The PEM files for mutual TLS. New connections use renewed files."""

    certificate: str | os.PathLike[str]
    key: str | os.PathLike[str]
    ca: str | os.PathLike[str]


@dataclass
class Config:
    """How to reach a cluster. Set its attributes before you create a client with it.

    Attributes:
        endpoints: `HOST:PORT` of at least one node, or of a load balancer.
        cluster_id: The cluster to connect to, or None for the one that answers first.
        tls: The client's certificate, or None for a cluster without TLS.
        name: The client's principal without TLS. With TLS, the certificate decides.
        connect_timeout: The seconds to wait for the first admission, or None to wait for ever.
        node_timeout: The seconds that a node may take to answer a keep-alive.
        forwarding: Whether to ask a node to forward to a member that is not reachable.
        query_timeout: The seconds after which a query fails if it is given no timeout.
    """

    endpoints: Sequence[str]
    cluster_id: int | None = None
    tls: Tls | None = None
    name: str = ""
    connect_timeout: float | None = 10.0
    node_timeout: float = 0.3
    forwarding: bool = True
    query_timeout: float = 10.0

    @classmethod
    def load(cls, directory: str | os.PathLike[str]) -> "Config":
        """Reads a client directory. Raises ConfigError if it is missing or invalid."""
        file = Path(directory, "cluster.properties").absolute()
        lines = [line.partition("=") for line in read_lines(file)]
        values = {name.strip(): value.strip() for name, _, value in lines}
        files = [file.parent / values[name] for name in _TLS_NAMES if values.get(name)]
        for name in ("cluster.id", "members", *(_TLS_NAMES if files else ())):
            if not values.get(name):
                raise ConfigError(f"{file} lacks {name}; {_REMEDY}")
        if not re.fullmatch("-?[0-9]{1,19}", values["cluster.id"]):
            raise ConfigError(f"cluster.id in {file} is not a number; {_REMEDY}")
        try:
            endpoints = [Member.parse(entry).address for entry in values["members"].split(",")]
        except ConfigError as error:
            raise ConfigError(f"members in {file}: {error}") from None
        return cls(endpoints, int(values["cluster.id"]), Tls(*files) if files else None)


Cluster = Config | str | os.PathLike[str]
