"""Keeps the deployment state up to date. model/state.py defines that state."""
