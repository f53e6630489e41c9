"""Looks at the hosts and at Consul.

A function `read_…` returns what it has seen, and `observe_…` gives that to the run.
"""
