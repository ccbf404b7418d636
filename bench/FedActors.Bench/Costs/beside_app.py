"""The Flower app of beside-flower. Each finished task appends its time, site and round to the file of marks."""
import os
import sys
import time

import flwr
import numpy


class Site(flwr.client.NumPyClient):
    def fit(self, parameters, config):
        site, marks = os.environ["BESIDE_SITE"], os.environ["BESIDE_MARKS"]
        time.sleep(5 if os.path.exists(f"{marks}.slow-{site}") else 0.5)
        with open(marks, "a") as file:
            file.write(f"{time.time()} {site} {config['round']}\n")
        return [parameters[0] + 1e-3], 100, {}


def create_strategy():
    first = numpy.random.default_rng(1).normal(size=50_000).astype("float32")
    return flwr.server.strategy.FedAvg(
        fraction_evaluate=0, min_fit_clients=3, min_available_clients=3, on_fit_config_fn=lambda number: {"round": number},
        initial_parameters=flwr.common.ndarrays_to_parameters([first]))


CONFIG = flwr.server.ServerConfig(num_rounds=1000)
client = flwr.client.ClientApp(client_fn=lambda context: Site().to_client())
server = flwr.server.ServerApp(
    server_fn=lambda context: flwr.server.ServerAppComponents(strategy=create_strategy(), config=CONFIG))

if __name__ == "__main__":
    if sys.argv[1] == "server":
        flwr.server.start_server(server_address=sys.argv[2], strategy=create_strategy(), config=CONFIG)
    else:
        flwr.client.start_client(server_address=sys.argv[2], client=Site().to_client(), insecure=True)
