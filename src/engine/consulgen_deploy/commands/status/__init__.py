"""The command `status`. command.py calls the other modules: they read the health, find its problems, and format it."""
