"""Flower's plain server and client in round-cost. Usage: round_flower.py server|site ADDRESS SITES"""
import os
import sys
import threading

import flwr
import round_work


class Site(flwr.client.NumPyClient):
    def fit(self, parameters, config):
        round_work.train(parameters[0])
        return parameters, 100, {}


def exit_with_parent():
    sys.stdin.read()
    os._exit(0)


role, address, sites = sys.argv[1], sys.argv[2], int(sys.argv[3])
threading.Thread(target=exit_with_parent, daemon=True).start()
if role == "server":
    strategy = flwr.server.strategy.FedAvg(
        fraction_evaluate=0, min_fit_clients=sites, min_available_clients=sites,
        initial_parameters=flwr.common.ndarrays_to_parameters([round_work.first()]))
    flwr.server.start_server(server_address=address, strategy=strategy, config=flwr.server.ServerConfig(100000))
else:
    flwr.client.start_client(server_address=address, client=Site().to_client(), insecure=True)
