"""A strict mail server, which prints what it hears. With a certificate and its key as arguments, it offers STARTTLS."""
import signal
import ssl
import sys

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult


class Handler:
    async def handle_RCPT(self, server, session, envelope, address, options):
        # As Postfix does with reject_non_fqdn_helo_hostname.
        if "." not in session.host_name:
            return "504 5.5.2 Helo command rejected: need fully-qualified hostname"
        if address.startswith("unknown@"):
            return "550 5.1.1 User unknown"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server, session, envelope):
        print("mail from", session.host_name, "to", *envelope.rcpt_tos)
        return "250 OK"


def log_in(server, session, envelope, mechanism, login):
    print("password", login.password.decode(), "with TLS" if session.ssl else "in clear text")
    return AuthResult(success=True)


tls = None
if sys.argv[1:]:
    tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    tls.load_cert_chain(*sys.argv[1:])
Controller(
    Handler(), "127.0.0.1", 25, server_hostname="mail", tls_context=tls, authenticator=log_in, auth_require_tls=False
).start()
print("ready")
signal.pause()
