"""Records mails or calls of a webhook as lines of JSON. The file appears once the server listens.

Usage: alert-recorder.py webhook|smtp|smtps ADDRESS PORT FILE [CERTIFICATE_AND_KEY]
"""
import asyncio
import email.policy
import json
import ssl
import sys
from http.server import BaseHTTPRequestHandler
from socketserver import TCPServer

from aiosmtpd.smtp import SMTP, AuthResult

kind, address, port, path, *pem = sys.argv[1:]


def record(value):
    with open(path, "a") as file:
        print(json.dumps(value), file=file)


class Webhook(BaseHTTPRequestHandler):
    def do_POST(self):
        record(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        self.send_response(200)
        self.end_headers()


class Mailbox:
    async def handle_RCPT(self, server, session, envelope, recipient, options):
        if recipient.startswith("unknown@"):
            return "550 No such user"
        if recipient.startswith("microsoft@"):
            return "550 5.7.30 Basic authentication is not supported"
        if recipient.startswith("full@"):
            return "552 5.2.2 Mailbox full"
        envelope.rcpt_tos.append(recipient)
        return "250 OK"

    async def handle_DATA(self, server, session, envelope):
        if pem and not session.authenticated:
            return "530 Authentication required"
        mail = email.message_from_bytes(envelope.content, policy=email.policy.default)
        record({
            "greeting": session.host_name,
            "recipients": envelope.rcpt_tos,
            "headers": dict(mail.items()),
            "text": mail.get_content().replace("\r\n", "\n").rstrip(),
            "isEncrypted": server.transport.get_extra_info("ssl_object") is not None,
        })
        return "250 OK"


def authenticate(server, session, envelope, mechanism, given):
    return AuthResult(success=(given.login, given.password) == (b"ops", b"p@ss"), handled=False)


async def serve_mail():
    tls = None
    if pem:
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(pem[0])
    implicit, starttls = (tls, None) if kind == "smtps" else (None, tls)

    def create_session():
        return SMTP(Mailbox(), hostname="mail.test", tls_context=starttls, authenticator=authenticate, auth_require_tls=not implicit)

    server = await asyncio.get_running_loop().create_server(create_session, address, int(port), ssl=implicit)
    open(path, "a").close()
    await server.serve_forever()


if kind == "webhook":
    with TCPServer((address, int(port)), Webhook) as webhook:
        open(path, "a").close()
        webhook.serve_forever()
else:
    asyncio.run(serve_mail())
