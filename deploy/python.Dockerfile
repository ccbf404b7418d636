# Adds Python and PyTorch to the FedActors image, for nodes that run scripts. See docs/reference/deployment.md.
FROM fedactors:latest
USER root
RUN apt-get update && apt-get install -y --no-install-recommends python3-venv && rm -rf /var/lib/apt/lists/*
RUN python3 -m venv /opt/python && /opt/python/bin/pip install --no-cache-dir torch numpy
ENV PATH=/opt/python/bin:$PATH
USER 1654
