"""What the operator reads before and after the changes."""
