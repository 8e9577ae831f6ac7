"""Sends one HTTP request with urllib, and prints the body and the status of the answer.

usage: ask.py METHOD URL AUTHORITY_FILE whole|chunked [HEADER ...] < BODY
"""

import ssl
import sys
import urllib.error
import urllib.request


def ask(method: str, url: str, authority: str, framing: str, headers: list[str]) -> None:
    context = ssl.create_default_context(cafile=authority)
    context.verify_flags |= ssl.VERIFY_X509_STRICT  # the default since Python 3.13
    body = sys.stdin.buffer.read()
    request = urllib.request.Request(
        url,
        data=iter([body]) if framing == "chunked" else body or None,
        headers=dict(header.split(": ", 1) for header in headers),
        method=method,
    )
    opener = urllib.request.build_opener(
        urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)
    )
    try:
        response = opener.open(request)
    except urllib.error.HTTPError as refusal:
        response = refusal
    sys.stdout.buffer.write(response.read() + str(response.status).encode())


ask(sys.argv[1], sys.argv[2], sys.argv[3], sys.argv[4], sys.argv[5:])
