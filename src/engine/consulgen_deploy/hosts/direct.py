"""Reaches Consul at the URL of `deploy.api`, without SSH."""

import base64
import http.client
import ipaddress
import os
import socket
import ssl
from dataclasses import replace
from pathlib import Path
from urllib.parse import urlsplit

from ..consul.api import Request, Response
from ..hosts import relay_http
from ..model.errors import DeployError, describe_os_error

EXPIRED = 10  # X509_V_ERR_CERT_HAS_EXPIRED of OpenSSL
CLIENT_HELP = "If it requires a client certificate, set CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY."


def read_operator_token() -> str:
    """Reads the token from the environment, as Consul's CLI does. Empty if there is none. Raises DeployError."""
    path = os.environ.get("CONSUL_HTTP_TOKEN_FILE")
    try:
        token = (Path(path).read_text().strip() if path else "") or os.environ.get("CONSUL_HTTP_TOKEN", "").strip()
    except (OSError, ValueError):
        raise DeployError("Can't read the file that CONSUL_HTTP_TOKEN_FILE names.") from None
    if not (token.isascii() and token.isprintable()):
        raise DeployError("The token in CONSUL_HTTP_TOKEN or its file must be one line of ASCII characters.")
    return token


class TlsConnection(http.client.HTTPConnection):
    """An HTTPS connection whose certificate must have the given name, which can differ from the host's name."""

    default_port = 443

    def __init__(self, address: str, context: ssl.SSLContext, server_name: str) -> None:
        super().__init__(address, timeout=relay_http.TIMEOUT_SECONDS)
        self._tls = context
        self._server_name = server_name
        self.certificate = ""  # that the server has shown, in PEM format

    def connect(self) -> None:
        plain = socket.create_connection((self.host, self.port), self.timeout)
        self.sock = self._tls.wrap_socket(plain, server_hostname=self._server_name or self.host)
        self.certificate = ssl.DER_cert_to_PEM_cert(self.sock.getpeercert(binary_form=True) or b"")


class DirectTransport:
    """Sends requests from the operator's machine. It follows no redirect, and uses no HTTP proxy.

    It reads the environment variables of Consul's CLI, except those for the address and for skipping the TLS
    verification.
    """

    def __init__(self, url: str, ca: str, datacenter: str, allows_http: bool = False, renewal: str = "") -> None:
        """`ca` is the cluster's CA in PEM format, and `renewal` the advice for an expired certificate.

        The agent at the URL forwards requests to `datacenter`, unless that is its own.
        """
        self.name = url
        self.served_certificate = ""  # of the last connection, in PEM format. Empty without TLS.
        self._url = urlsplit(url)
        self._datacenter = datacenter
        self._renewal = renewal
        self._tls = create_tls_context(ca) if self._url.scheme == "https" else None
        self._trusted = "the CA in your copy of the secrets" if ca else "CONSUL_CACERT, or else the system's CAs"
        # Without TLS, tokens must stay on this machine, unless the caller allows HTTP.
        if not self._tls and self._url.scheme != "unix" and not (allows_http or is_loopback(self._url.hostname or "")):
            raise DeployError(f"{url} would send tokens without encryption. Use https:// in `deploy.api`.")
        user, _, password = os.environ.get("CONSUL_HTTP_AUTH", "").partition(":")
        credentials = base64.b64encode(f"{user}:{password}".encode()).decode()
        self._headers = {"Authorization": f"Basic {credentials}"} if user else {}

    def send(self, requests: list[Request]) -> list[Response]:
        """Also updates `served_certificate`. If the connection fails, each unanswered request gets status 0."""
        responses: list[Response] = []
        connection = self._connect()
        try:
            for request in requests:
                earlier = responses[-1] if responses else None
                forwarded = vars(self._forward(request))
                responses.append(Response(*relay_http.send(connection, forwarded, self._headers, earlier)))
                self._check_proxy(responses[-1])
        except ssl.SSLCertVerificationError as error:
            if error.verify_code == EXPIRED and self._renewal:
                raise DeployError(f"The certificate of {self.name} has expired. {self._renewal}") from None
            raise DeployError(
                f"{self.name} has no valid certificate: {error.verify_message.rstrip('.')}. It must be signed by "
                f"{self._trusted}, and be valid for the URL's host name or for CONSUL_TLS_SERVER_NAME."
            ) from None
        except relay_http.CONNECTION_ERRORS as error:
            if isinstance(error, ssl.SSLError) and "ALERT" in str(error):
                raise DeployError(f"{self.name} rejects the connection: {error.reason}. {CLIENT_HELP}") from None
            while len(responses) < len(requests):
                responses.append(Response(0, describe_os_error(error)))
        finally:
            connection.close()
        if isinstance(connection, TlsConnection):
            self.served_certificate = connection.certificate or self.served_certificate
        return responses

    def read_file(self, path: str) -> str:
        """Returns an empty text, because no file can be read without SSH."""
        return ""

    def _check_proxy(self, response: Response) -> None:
        """Raises DeployError if a proxy has rejected the request. Its error is HTML, and Consul's never is."""
        if response.status in (400, 401, 403) and str(response.body).startswith("<"):
            fix = "If it requires a password, set CONSUL_HTTP_AUTH." if response.status == 401 else CLIENT_HELP
            raise DeployError(f"A proxy at {self.name} rejects the request with status {response.status}. {fix}")

    def _connect(self) -> http.client.HTTPConnection:
        if self._tls:
            return TlsConnection(self._url.netloc, self._tls, os.environ.get("CONSUL_TLS_SERVER_NAME", ""))
        if self._url.scheme == "unix":
            return relay_http.UnixConnection(self._url.path)
        return http.client.HTTPConnection(self._url.netloc, timeout=relay_http.TIMEOUT_SECONDS)

    def _forward(self, request: Request) -> Request:
        """Returns the request with the URL's path as a prefix, and for this transport's datacenter."""
        path = request.path if self._url.scheme == "unix" else self._url.path.rstrip("/") + request.path
        if "dc=" in path.partition("?")[2]:
            return replace(request, path=path)
        return replace(request, path=f"{path}{'&' if '?' in path else '?'}dc={self._datacenter}")


def create_tls_context(ca: str) -> ssl.SSLContext:
    """Returns the TLS settings for `deploy.api`, which always verify the certificate. Raises DeployError."""
    variable = os.environ.get
    files = {
        "ca": variable("CONSUL_CACERT") or variable("CONSUL_CAPATH"),
        "cert": variable("CONSUL_CLIENT_CERT"),
        "key": variable("CONSUL_CLIENT_KEY"),
    }
    try:
        # If the cluster's CA is given, trust only that one, and ignore CONSUL_CACERT and CONSUL_CAPATH.
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT) if ca else relay_http.create_tls_context({"ca": files["ca"]})
        context.check_hostname = True
        if ca:
            context.load_verify_locations(cadata=ca)
        if files["cert"]:
            context.load_cert_chain(files["cert"], files["key"], password="")
    except OSError:
        raise DeployError(
            "CONSUL_CACERT and CONSUL_CLIENT_CERT must name certificates in PEM format, and CONSUL_CLIENT_KEY must "
            "name the unencrypted key of the client certificate."
        ) from None
    return context


def is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"
