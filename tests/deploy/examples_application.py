"""The application behind the proxies of examples_test.py. It serves on the listening socket whose descriptor is its argument,
and answers with what it received."""

import asyncio
import hashlib
import socket
import sys

from aiohttp import web


async def describe(request):
    digest = hashlib.sha256()
    async for chunk in request.content.iter_any():
        digest.update(chunk)
    await asyncio.sleep(int(request.query.get("delay", 0)))
    return web.json_response({"target": request.raw_path, "headers": list(request.headers.items()),
                              "cookies": dict(request.cookies), "sha256": digest.hexdigest()})


async def set_cookies(_):
    response = web.Response()
    response.set_cookie("sid", "abc")
    response.set_cookie("theme", "dark")
    return response


async def refuse(request):
    return web.Response(status=int(request.match_info["status"]), text="our own", headers={"WWW-Authenticate": "Own"})


async def echo(request):
    websocket = web.WebSocketResponse()
    await websocket.prepare(request)
    async for message in websocket:
        await websocket.send_str(f"{request.headers['Quorate-Subject']}: {message.data}")
    return websocket


if __name__ == "__main__":
    application = web.Application()
    application.add_routes([web.get("/cookies", set_cookies), web.get("/own/{status}", refuse), web.get("/echo", echo),
                            web.route("*", "/{path:.*}", describe)])
    web.run_app(application, sock=socket.socket(fileno=int(sys.argv[1])), print=None, shutdown_timeout=0.1)
