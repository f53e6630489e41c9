"""The phases of a deployment. step.py says what a phase is, and workflows.py has their order."""
