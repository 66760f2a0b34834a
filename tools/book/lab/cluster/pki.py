"""Certificate authorities and certificates for servers on the loopback interface."""

import ssl
from dataclasses import dataclass
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal

ELLIPTIC = ("-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256")
RSA = ("-algorithm", "RSA", "-pkeyopt", "rsa_keygen_bits:2048")
VALID_DAYS = 3650


@dataclass(frozen=True)
class Identity:
    """A certificate, its private key, and the certificate of the CA that signed it."""

    cert: Path
    key: Path
    ca: Path

    def client_context(self) -> ssl.SSLContext:
        context = ssl.create_default_context(cafile=self.ca)
        context.load_cert_chain(self.cert, self.key)
        return context

    def server_context(self) -> ssl.SSLContext:
        """Returns a server's TLS context, which requires a client certificate from the same CA."""
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=self.ca)
        context.load_cert_chain(self.cert, self.key)
        context.verify_mode = ssl.CERT_REQUIRED
        return context


@dataclass(frozen=True)
class Authority:
    """A CA in a folder. Each file is created on first use and then reused."""

    folder: Path
    algorithm: tuple[str, ...] = ELLIPTIC

    def server(self, name: str) -> Identity:
        """Issues a server certificate. It is also valid as a client certificate, because a member
        presents it when connecting to its peers."""
        return self._issue(
            name,
            f"/CN={name}",
            "extendedKeyUsage=serverAuth,clientAuth",
            "subjectAltName=DNS:localhost,IP:127.0.0.1,IP:127.0.0.2",
        )

    def client(self, name: str, group: str = "") -> Identity:
        subject = f"/O={group}/CN={name}" if group else f"/CN={name}"
        return self._issue(name, subject, "extendedKeyUsage=clientAuth")

    def private_key(self, name: str, algorithm: tuple[str, ...] = ()) -> Path:
        key = self.folder / f"{name}.key"
        _create(key, "genpkey", *(algorithm or self.algorithm))
        return key

    def _issue(self, name: str, subject: str, *extensions: str) -> Identity:
        ca = self._certificate(
            "ca",
            f"/CN={self.folder.name}-ca",
            ("basicConstraints=critical,CA:TRUE", "keyUsage=critical,keyCertSign"),
        )
        signer = (f"-CA={ca}", f"-CAkey={self.private_key('ca')}")
        cert = self._certificate(
            name, subject, (*extensions, "authorityKeyIdentifier=keyid"), *signer
        )
        return Identity(cert, self.private_key(name), ca)

    def _certificate(
        self, name: str, subject: str, extensions: tuple[str, ...], *signer: str
    ) -> Path:
        cert = self.folder / f"{name}.crt"
        _create(
            cert,
            *("req", "-x509", "-config", "/dev/null", "-days", str(VALID_DAYS)),
            *(f"-key={self.private_key(name)}", f"-subj={subject}", *signer),
            *(f"-addext={each}" for each in ("subjectKeyIdentifier=hash", *extensions)),
        )
        return cert


def _create(file: Path, *arguments: str | Path) -> None:
    if file.exists():
        return
    file.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    temporary = file.with_suffix(".tmp")
    done = process.run(["openssl", *arguments, "-out", temporary], timeout=120)
    if not done.ok:
        raise Refusal(
            f"openssl could not create {file.name}: {done.tail(1)}", "install OpenSSL 3 or newer"
        )
    temporary.rename(file)
