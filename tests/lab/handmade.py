#!/usr/bin/env python3
"""The objects of a cluster that a team has built by hand, and a program that uses them. For scenarios/adopt.sh.

  handmade.py URL create   writes them, and prints the program's token
  handmade.py URL dump     prints all objects, with their IDs and indexes
  handmade.py URL use      writes and reads until it is killed. Prints each key that it has written, and each error.

The token is in CONSUL_HTTP_TOKEN.
"""

import json
import os
import subprocess
import sys
import time
import urllib.error
import urllib.request

URL, COMMAND = sys.argv[1:]
KINDS = ("proxy-defaults", "service-defaults", "service-resolver", "service-splitter", "service-router")
NEW_KINDS = ("service-intentions", "mesh", "ingress-gateway")


def send(method, path, body=None, token=None):
    data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    headers = {"X-Consul-Token": os.environ["CONSUL_HTTP_TOKEN"] if token is None else token}
    with urllib.request.urlopen(
        urllib.request.Request(f"{URL}/v1/{path}", data, headers, method=method), timeout=20
    ) as answer:
        return json.loads(answer.read() or "null")


def is_new():
    return not send("GET", "agent/self")["Config"]["Version"].startswith("1.7.")


def create_acl():
    policies = {
        "billing": '# Ours.\r\nkey_prefix "billing/" { policy = "write" }\r\nquery_prefix "" { policy = "read" }',
        "discover": '{"node_prefix": {"": {"policy": "read"}}, "service_prefix": {"": {"policy": "read"}}}',
        "register": 'service "db" { policy = "write" intentions = "read" }\noperator = "read"',
        "typo": 'servce "db" { policy = "write" }',
    }
    for name, rules in policies.items():
        send("PUT", "acl/policy", {"Name": name, "Rules": rules, "Description": f"For {name}"})
    send("PUT", "acl/policy", {"Name": "only-here", "Rules": 'operator = "read"', "Datacenters": ["dc1"]})
    send("PUT", "acl/role", {"Name": "team", "Policies": [{"Name": "discover"}, {"Name": "billing"}]})
    send("PUT", "acl/role", {"Name": "identity", "ServiceIdentities": [{"ServiceName": "db"}]})
    send("PUT", "acl/role", {"Name": "local", "Policies": [{"Name": "only-here"}]})
    anonymous = "00000000-0000-0000-0000-000000000002"
    send("PUT", f"acl/token/{anonymous}", {"Description": "Anonymous Token", "Policies": [{"Name": "discover"}]})
    if is_new():
        command = "openssl ecparam -name prime256v1 -genkey | openssl pkey -pubout"
        config = {"JWTValidationPubKeys": [subprocess.check_output(command, shell=True, text=True)]}
        send("PUT", "acl/auth-method", {"Name": "ci", "Type": "jwt", "MaxTokenTTL": "90m", "Config": config})
        send("PUT", "acl/binding-rule", {"AuthMethod": "ci", "BindType": "role", "BindName": "team"})
    return send("PUT", "acl/token", {"Description": "The billing app", "Roles": [{"Name": "team"}]})["SecretID"]


def create_entries():
    subsets = {"v1": {"Filter": "Service.Meta.version == 1"}, "all": {}}
    splits = [{"Weight": 33.33, "ServiceSubset": "v1"}, {"Weight": 66.67, "ServiceSubset": "all"}]
    route = {"Match": {"HTTP": {"PathPrefix": "/v1"}}, "Destination": {"ServiceSubset": "v1", "RequestTimeout": "90s"}}
    entries = [
        {"Kind": "proxy-defaults", "Name": "global", "Config": {"protocol": "http", "text": "${x}", "off": False}},
        {"Kind": "service-defaults", "Name": "web", "Protocol": "http"},
        {"Kind": "service-resolver", "Name": "web", "Subsets": subsets, "ConnectTimeout": "15s"},
        {"Kind": "service-splitter", "Name": "web", "Splits": splits},
        {"Kind": "service-router", "Name": "web", "Routes": [route]},
    ]
    if is_new():
        sources = [{"Name": "web", "Action": "allow"}, {"Name": "*", "Action": "deny"}]
        entries += [
            {"Kind": "service-intentions", "Name": "db", "Sources": sources},
            {"Kind": "mesh", "TransparentProxy": {"MeshDestinationsOnly": True}},
            {
                "Kind": "ingress-gateway",
                "Name": "in",
                "Listeners": [{"Port": 8080, "Protocol": "http", "Services": [{"Name": "web"}]}],
            },
        ]
    for entry in entries:
        send("PUT", "config", entry)
    send("POST", "connect/intentions", {"SourceName": "billing", "DestinationName": "web", "Action": "allow"})


def create():
    token = create_acl()
    create_entries()
    send(
        "POST",
        "query",
        {"Name": "servers", "Service": {"Service": "consul", "OnlyPassing": True}, "DNS": {"TTL": "10s"}},
    )
    template = {"Type": "name_prefix_match", "Regexp": "^geo-(.+)$", "RemoveEmptyTags": True}
    send(
        "POST",
        "query",
        {"Name": "geo-", "Template": template, "Service": {"Service": "${match(1)}", "Failover": {"NearestN": 2}}},
    )
    send(
        "POST", "query", {"Name": "", "Template": {"Type": "name_prefix_match"}, "Service": {"Service": "${name.full}"}}
    )
    send("POST", "query", {"Name": "with-token", "Token": token, "Service": {"Service": "db"}})
    keys = {
        "app/database": b"db.service.consul",
        "app/database/port": b"05432",
        "app/empty": b"",
        "app/settings": b'{\r\n  "currency": "\xe2\x82\xac", "home": "${HOME}"\r\n}',
        "app/db_password": b"hunter2-hunter2",
        "app/login": b'{"user": "app", "password": "hunter2-hunter2"}',
        "app/image": b"\xff\xd8\x00",
        "app/flagged?flags=7": b"x",
        "app/with%20space": b"x",
        f"app/leader?acquire={send('PUT', 'session/create', {'Checks': []})['ID']}": b"me",
        "vault/core/keyring": b"x",
        "vault/sys/policy": b"x",
    }
    for name, value in keys.items():
        send("PUT", f"kv/{name}", value)
    print(token)


def dump():
    paths = ["acl/roles", "acl/tokens", "acl/auth-methods", "acl/binding-rules", "connect/intentions", "query"]
    paths += [f"acl/policy/{policy['ID']}" for policy in send("GET", "acl/policies")]
    paths += [f"config/{kind}" for kind in KINDS + NEW_KINDS * is_new()] + ["kv/app?recurse", "kv/vault?recurse"]
    for path in paths:
        answer = send("GET", path)
        for item in answer if isinstance(answer, list) else [answer]:
            print(path, json.dumps(item, sort_keys=True))


def use():
    """The second and third request have no token. A filtered answer counts as a 403."""
    for number in range(10**6):
        try:
            if send("PUT", f"kv/billing/{number}", b"x"):
                print(f"billing/{number}", flush=True)
            for nodes in (
                send("GET", "catalog/nodes", token=""),
                send("GET", "query/geo-consul/execute", token="")["Nodes"],
            ):
                if not nodes:
                    print("error 403: an empty list", flush=True)
        except OSError as error:
            print("error", error.code if isinstance(error, urllib.error.HTTPError) else 0, error, flush=True)
        time.sleep(0.3)


{"create": create, "dump": dump, "use": use}[COMMAND]()
