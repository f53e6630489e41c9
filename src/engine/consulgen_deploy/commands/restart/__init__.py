"""The command `restart`. Start reading in command.py."""
