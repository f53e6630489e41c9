"""The deployment engine. Start reading at phases/__init__.py, which lists what a deployment does."""
