"""The deployment engine. Start reading at workflows.py, which lists what each command does."""
