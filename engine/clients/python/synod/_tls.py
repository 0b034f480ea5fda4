"""Loads certificates, checks a node's identity, and explains a rejected certificate."""

import base64
import contextlib
import os
import re
import ssl
from pathlib import Path

from ._config import Tls
from ._errors import ConfigError, Failure, Refusal

_UNCONFIRMED = (
    "does not confirm its greeting in TLS, so it may belong to another cluster; "
    "check the proxies on the path"
)
_REVOKED = "it is revoked, unless the node's log names another cause; run `synod cert renew`"


class Identity:
    """The client's certificate and the authorities that it trusts."""

    def __init__(self, files: Tls) -> None:
        self._files = files
        self._stamps = self._stat()
        self._context, self._uri = self._load(ssl.PROTOCOL_TLS_CLIENT), self._read_uri()
        self._checker = self._load(ssl.PROTOCOL_TLS_SERVER)

    def wrap(self, incoming: ssl.MemoryBIO, outgoing: ssl.MemoryBIO, alpn: str) -> ssl.SSLObject:
        """Begins a handshake with the latest files that were good."""
        with contextlib.suppress(ConfigError):
            self._refresh()
        self._context.set_alpn_protocols([alpn])
        return self._context.wrap_bio(incoming, outgoing)

    def check_node(self, tls: ssl.SSLObject, alpn: str) -> None:
        """Raises Refusal unless the peer is a member, and has confirmed its greeting."""
        if tls.selected_alpn_protocol() != alpn:
            raise Refusal(_UNCONFIRMED)
        names = (tls.getpeercert() or {}).get("subjectAltName", ())
        uris = [str(name[1]) for name in names if name[0] == "URI"]
        uris = [uri for uri in uris if uri.lower().startswith("synod:")]
        cluster = self._uri.split("/")[2]  # A restored cluster keeps its certificates.
        if len(uris) != 1 or not uris[0].startswith(f"synod://{cluster}/member/"):
            raise Refusal(
                f"has a TLS certificate for {uris}, not for a member of {cluster}; "
                "use the files and the addresses of one cluster"
            )

    def explain(self, error: ssl.SSLError) -> Failure:
        """Names the cause of a failed handshake or record."""
        if isinstance(error, ssl.SSLCertVerificationError):
            return Refusal(
                f"has a TLS certificate that does not verify against {self._files.ca} "
                f"({error.verify_message}); give both sides the current files, and check the clock"
            )
        reason = error.reason or str(error)
        if "no application protocol" in str(error):
            return Refusal(_UNCONFIRMED)
        if "ALERT" in reason and ("CERTIFICATE" in reason or "UNKNOWN_CA" in reason):
            return Refusal(
                f"rejects the TLS certificate {self._files.certificate} ({reason}): "
                + (_own_fault(self._context, self._checker) or _REVOKED)
            )
        return Failure(f"failed in TLS ({reason}); see the node's log")

    def _refresh(self) -> None:
        """Loads the files if they have changed. The former ones stay if the new ones are worse."""
        if (stamps := self._stat()) != self._stamps and self._read_uri() == self._uri:
            loaded = self._load(ssl.PROTOCOL_TLS_CLIENT), self._load(ssl.PROTOCOL_TLS_SERVER)
            if not _own_fault(*loaded) or _own_fault(self._context, self._checker):
                (self._context, self._checker), self._stamps = loaded, stamps

    def _read_uri(self) -> str:
        """Returns the synod: URI in the client's certificate. Its length precedes it."""
        file = self._files.certificate
        with contextlib.suppress(OSError, ValueError):
            pem = re.search(rb"BEGIN CERTIFICATE-----([^-]*)", Path(file).read_bytes())
            der = base64.b64decode(pem[1]) if pem else b""
            if uri := re.search(rb"synod://cluster-\d+/", der):
                return der[uri.start() :][: der[uri.start() - 1]].decode()
        raise ConfigError(f"the certificate {file} names no cluster; run `synod cert issue`")

    def _stat(self) -> list[tuple[int, int]]:
        try:
            files = self._files.certificate, self._files.key, self._files.ca
            return [(stat.st_ino, stat.st_mtime_ns) for stat in map(os.stat, files)]
        except OSError as error:
            raise ConfigError(f"cannot read a TLS file: {error}; copy all three files") from None

    def _load(self, protocol: "ssl._SSLMethod") -> ssl.SSLContext:
        context = ssl.SSLContext(protocol)
        context.minimum_version = ssl.TLSVersion.TLSv1_3
        context.check_hostname = False  # check_node replaces it.
        context.verify_mode = ssl.CERT_REQUIRED
        context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN  # An authority need not be a root.
        what = f"the authorities in {self._files.ca}"
        try:
            context.load_verify_locations(self._files.ca)
            what = f"the certificate {self._files.certificate} with the key {self._files.key}"
            # Without a password, OpenSSL would wait for one on the terminal.
            context.load_cert_chain(self._files.certificate, self._files.key, password=b"")
            key = os.stat(self._files.key)
        except OSError as error:
            remedy = "copy the files that `synod cert issue` wrote, and check their permissions"
            raise ConfigError(f"TLS cannot load {what}: {error}; {remedy}") from None
        # Only the owner may have access, except that the group may read a file of root.
        if os.name == "posix" and key.st_mode & (0o037 if key.st_uid == 0 else 0o077):
            raise ConfigError(f"other users can access the TLS key; chmod 600 {self._files.key}")
        return context


def _own_fault(context: ssl.SSLContext, checker: ssl.SSLContext) -> str:
    """Returns why a node would refuse the certificate in `context`, or an empty string.

    The standard library verifies only a peer's certificate, so this shakes hands with `checker`,
    which is a server that has the same files.
    """
    up, down = ssl.MemoryBIO(), ssl.MemoryBIO()
    context.verify_mode = ssl.CERT_NONE
    client, server = context.wrap_bio(down, up), checker.wrap_bio(up, down, server_side=True)
    context.verify_mode = ssl.CERT_REQUIRED  # A connection copies the mode when it is created.
    try:
        for side in (client, server, client, server):
            with contextlib.suppress(ssl.SSLWantReadError):
                side.do_handshake()
    except ssl.SSLCertVerificationError as error:
        if error.verify_code in (9, 10):  # X509_V_ERR_CERT_NOT_YET_VALID and _HAS_EXPIRED
            return f"{error.verify_message}; run `synod cert renew`, or correct the clock"
        return f"its authority is unknown ({error.verify_message}); copy the current files"
    except ssl.SSLError as error:
        return str(error)
    return ""
