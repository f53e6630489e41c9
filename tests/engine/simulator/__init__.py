"""Runs the real engine on real bundles against a small model of hosts and Consul, with its own clock and a seed.

model.py and api.py are Consul, machine.py is install.sh and the relay, and world.py connects them to the engine.
promises.py checks what a deployment promises, and history.py makes up changes and faults.
"""
