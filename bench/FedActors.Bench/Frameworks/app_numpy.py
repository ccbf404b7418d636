"""A drawn app for Flower's NumPyClient."""

from typing import Any

from app_network import DRAW, Network, load, score, train
from flwr.client import ClientApp, NumPyClient
from flwr.common import ndarrays_to_parameters
from flwr.server import ServerApp, ServerAppComponents, ServerConfig
from flwr.server.strategy import FedAvg


def list_arrays(network: Network) -> list[Any]:
    return [value.numpy() for value in network.state_dict().values()]


class Client(NumPyClient):
    def __init__(self, site: int) -> None:
        self.site, self.network = site, Network()

    def fit(self, parameters: list[Any], config: dict[str, Any]) -> Any:
        load(self.network, dict(zip(self.network.state_dict(), parameters)))
        count = train(self.network, self.site, config["round"], config["rate"])
        return list_arrays(self.network), count, {"is_late": self.site == 1 and config["round"] == 3}

    def evaluate(self, parameters: list[Any], config: dict[str, Any]) -> Any:
        loss, count = score(load(self.network, dict(zip(self.network.state_dict(), parameters))), self.site)
        return loss, count, {"root": loss**0.5}


def average_roots(sites: list[Any]) -> dict[str, float]:
    return {"root": sum(count * metrics["root"] for count, metrics in sites) / sum(count for count, _ in sites)}


class FollowsMetric(FedAvg):
    root = 1.0

    def configure_fit(self, server_round: int, parameters: Any, client_manager: Any) -> Any:
        pairs = super().configure_fit(server_round, parameters, client_manager)
        for _, instruction in pairs:
            instruction.config["rate"] = 0.05 / (1 + self.root)
        return pairs

    def aggregate_evaluate(self, server_round: int, results: Any, failures: Any) -> Any:
        loss, metrics = super().aggregate_evaluate(server_round, results, failures)
        self.root = metrics["root"]
        return loss, metrics


class StopsSending(FedAvg):
    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        self.losses: list[float] = []

    def configure_fit(self, server_round: int, parameters: Any, client_manager: Any) -> Any:
        has_improved = len(self.losses) > 1 and min(self.losses) < self.losses[0]
        return [] if has_improved else super().configure_fit(server_round, parameters, client_manager)

    def aggregate_evaluate(self, server_round: int, results: Any, failures: Any) -> Any:
        pooled = super().aggregate_evaluate(server_round, results, failures)
        self.losses.append(pooled[0])
        return pooled


class DropsLateSites(FedAvg):
    def aggregate_fit(self, server_round: int, results: Any, failures: Any) -> Any:
        results = [(site, reply) for site, reply in results if not reply.metrics["is_late"]]
        return super().aggregate_fit(server_round, results, failures)


def list_components(context: Any) -> Any:
    kind = next((each for each in (FollowsMetric, StopsSending, DropsLateSites) if each.__name__ == DRAW["server"]), FedAvg)
    strategy = kind(
        # In place, Flower rounds each weight down to 0 for an integer array, which erases that array.
        inplace=False,
        min_fit_clients=3,
        min_evaluate_clients=3,
        min_available_clients=3,
        initial_parameters=ndarrays_to_parameters(list_arrays(Network())),
        on_fit_config_fn=lambda number: {"round": number, "rate": 0.04 / number},
        evaluate_metrics_aggregation_fn=average_roots,
    )
    return ServerAppComponents(strategy=strategy, config=ServerConfig(num_rounds=DRAW["rounds"]))


client = ClientApp(lambda context: Client(context.node_config["partition-id"]).to_client())
server = ServerApp(server_fn=list_components)
