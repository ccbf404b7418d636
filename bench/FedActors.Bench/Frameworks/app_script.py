"""A drawn script for NVFlare's Client API."""

import nvflare.client as flare
from app_network import DRAW, Network, load, score, train

flare.init()
network, site = Network(), int(flare.get_site_name()[-1]) - 1
while flare.is_running():
    received = flare.receive()
    before = {name: value.clone() for name, value in load(network, received.params).state_dict().items()}
    metrics = {"loss": score(network, site)[0]}
    count = train(network, site, received.current_round + 1, rate=0.04)
    values, form = network.state_dict(), flare.ParamsType.FULL
    if DRAW["server"] == "named tensors":
        values = {**dict(network.named_parameters()), **dict(network.named_buffers())}
    if DRAW["server"] == "differences":
        values, form = {name: value - before[name] for name, value in values.items()}, flare.ParamsType.DIFF
    sent = {name: value.detach().clone() for name, value in values.items()} if count else {}
    flare.send(flare.FLModel(params=sent, params_type=form, metrics=metrics, meta={"NUM_STEPS_CURRENT_ROUND": count}))
