"""The phases that workflows.py lists for a deployment, their gates, and the steps that commands share with them."""
