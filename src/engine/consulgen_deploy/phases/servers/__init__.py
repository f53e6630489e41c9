"""Starts, restarts and replaces servers without losing the quorum or any data."""
