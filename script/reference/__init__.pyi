# Tells mypy that this folder is the package `reference`. script/docs would take an __init__.py for a generator.
