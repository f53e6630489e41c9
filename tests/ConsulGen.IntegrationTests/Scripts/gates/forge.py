"""A stand-in for the comments of GitHub and GitLab, and for a private repository. It listens on port 80 of loopback.

The comments are in comments.json, and the pull request is the branch `topic` of the repository `team`.
"""

import base64
import json
import os
import subprocess
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

COMMENTS = Path("comments.json")
BOT = {"id": 1, "type": "Bot"}
PERSON = {"id": 2, "type": "User"}
USERS = {"job-token": BOT, "fork-token": BOT, "personal-token": PERSON, "narrow-token": PERSON}
GITHUB = "/api/v3/repos/acme/infra"
GITLAB = "/api/v4/projects/3/merge_requests/7"


class Forge(BaseHTTPRequestHandler):
    def answer(self):
        url = urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if not url.path.startswith("/api/"):
            self.serve_git(url, body)
            return
        status, answer = self.serve_api(url, json.loads(body or "{}").get("body", ""))
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = answer

    def serve_api(self, url, text):
        is_gitlab = url.path.startswith("/api/v4/")
        token = self.headers.get("PRIVATE-TOKEN" if is_gitlab else "Authorization", "").removeprefix("Bearer ")
        user = USERS.get(token)
        if user is None:
            return 401, {}
        if url.path.endswith("/user"):
            return (200, user) if token == "personal-token" else (403, {})
        if url.path in (f"{GITHUB}/pulls/7", GITLAB):
            head = {"sha": subprocess.check_output(["git", "-C", "team", "rev-parse", "topic"], text=True).strip()}
            return 200, head if is_gitlab else {"head": head}

        comments = json.loads(COMMENTS.read_text())
        is_list = url.path in (f"{GITHUB}/issues/7/comments", f"{GITLAB}/notes")
        if is_list and self.command == "GET":
            query = parse_qs(url.query)
            size, page = int(query["per_page"][0]), int(query["page"][0])
            return 200, comments[(page - 1) * size : page * size]
        if token == "fork-token":
            return 403, {}
        if len(text) > 65536:
            return 422, {}
        if is_list and self.command == "POST":
            comment = {"id": len(comments), "author" if is_gitlab else "user": user}
            comments.append(comment)
        elif self.command in ("PUT" if is_gitlab else "PATCH", "DELETE"):
            directory = f"{GITLAB}/notes" if is_gitlab else f"{GITHUB}/issues/comments"
            comment = next(one for one in comments if url.path == f"{directory}/{one['id']}")
        else:
            return 404, {}
        comment["body"] = text
        if self.command == "DELETE":
            comments.remove(comment)
        COMMENTS.write_text(json.dumps(comments))
        return 200, comment

    def serve_git(self, url, body):
        if self.headers["Authorization"] != "Basic " + base64.b64encode(b"gitlab-ci-token:job-token").decode():
            self.wfile.write(b"HTTP/1.0 401 Unauthorized\r\nWWW-Authenticate: Basic\r\n\r\n")
            return
        environment = {
            **os.environ,
            "GIT_PROJECT_ROOT": os.getcwd(),
            "GIT_HTTP_EXPORT_ALL": "1",
            "PATH_INFO": url.path,
            "QUERY_STRING": url.query,
            "REQUEST_METHOD": self.command,
            "CONTENT_TYPE": self.headers.get("Content-Type", ""),
        }
        answer = subprocess.check_output(["git", "http-backend"], input=body, env=environment)
        self.wfile.write(b"HTTP/1.0 200 OK\r\n" + answer)


HTTPServer(("127.0.0.1", 80), Forge).serve_forever()
