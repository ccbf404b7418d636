"""A drawn app for Flower's Message API."""

from typing import Any

from app_network import DRAW, Network, load, score, train
from flwr.app import ArrayRecord, ConfigRecord, Message, MetricRecord, RecordDict
from flwr.clientapp import ClientApp
from flwr.serverapp import ServerApp
from flwr.serverapp.strategy import FedAvg, FedMedian, Result

client, server = ClientApp(), ServerApp()


def receive(message: Any) -> Network:
    return load(Network(), message.content["arrays"].to_torch_state_dict())


@client.train()
def fit(message: Any, context: Any) -> Any:
    network, config = receive(message), message.content["config"]
    count = train(network, context.node_config["partition-id"], config["server-round"], config["rate"])
    metrics = MetricRecord({"num-examples": count})
    return Message(RecordDict({"arrays": ArrayRecord(network.state_dict()), "metrics": metrics}), reply_to=message)


@client.evaluate()
def evaluate(message: Any, context: Any) -> Any:
    loss, count = score(receive(message), context.node_config["partition-id"])
    return Message(RecordDict({"metrics": MetricRecord({"loss": loss, "num-examples": count})}), reply_to=message)


class Schedule(FedAvg):
    def configure_train(self, server_round: int, arrays: Any, config: Any, grid: Any) -> Any:
        config["rate"] *= 0.5
        return super().configure_train(server_round, arrays, config, grid)


class FollowsLoss(FedAvg):
    loss = 1.0

    def configure_train(self, server_round: int, arrays: Any, config: Any, grid: Any) -> Any:
        config["rate"] = 0.05 / (1 + self.loss)
        return super().configure_train(server_round, arrays, config, grid)

    def aggregate_evaluate(self, server_round: int, replies: Any) -> Any:
        pooled = super().aggregate_evaluate(server_round, replies)
        self.loss = pooled["loss"]
        return pooled


class TakesTurns(FedAvg):
    def configure_train(self, server_round: int, arrays: Any, config: Any, grid: Any) -> Any:
        # Masks need two sites, so the one that rests is the one that can be empty.
        resting = sorted(grid.get_node_ids())[1] if server_round % 2 else None
        messages = super().configure_train(server_round, arrays, config, grid)
        return [message for message in messages if message.metadata.dst_node_id != resting]


class RatesBySite(FedAvg):
    def configure_train(self, server_round: int, arrays: Any, config: Any, grid: Any) -> Any:
        messages = []
        for at, node in enumerate(sorted(grid.get_node_ids())):
            own = ConfigRecord({"rate": 0.01 * (at + 1), "server-round": server_round})
            messages.append(Message(RecordDict({"arrays": arrays, "config": own}), node, "train"))
        return messages


class Logs(FedAvg):
    def aggregate_train(self, server_round: int, replies: Any) -> Any:
        arrays, metrics = super().aggregate_train(server_round, replies)
        print("round", server_round, metrics)
        return arrays, metrics


class OwnLoop(FedAvg):
    def start(self, grid: Any, initial_arrays: Any, num_rounds: int, train_config: Any) -> Any:
        arrays, losses = initial_arrays, []
        for number in range(1, num_rounds + 1):
            replies = grid.send_and_receive(self.configure_train(number, arrays, train_config, grid))
            arrays, _ = self.aggregate_train(number, replies)
            scores = grid.send_and_receive(self.configure_evaluate(number, arrays, ConfigRecord(), grid))
            losses.append(self.aggregate_evaluate(number, scores)["loss"])
            if len(losses) > 1 and losses[-1] < losses[0]:
                break
        return Result(arrays=arrays)


class EqualWeights(FedAvg):
    def aggregate_train(self, server_round: int, replies: Any) -> Any:
        replies = list(replies)
        for reply in replies:
            reply.content["metrics"]["num-examples"] = 1
        return super().aggregate_train(server_round, replies)


@server.main()
def main(grid: Any, context: Any) -> None:
    config = ConfigRecord({"rate": 0.04})

    def slow_down(number: int, arrays: Any) -> Any:
        loss, _ = score(load(Network(), arrays.to_torch_state_dict()), site=0)
        config["rate"] = 0.05 / (1 + loss)
        return MetricRecord({"loss": loss})

    def has_improved(number: int, result: Any) -> bool:
        return bool(result.evaluate_metrics_clientapp[number]["loss"] < result.evaluate_metrics_clientapp[1]["loss"])

    kinds = (FedAvg, Schedule, FollowsLoss, TakesTurns, RatesBySite, Logs, OwnLoop, EqualWeights, FedMedian)
    strategy = next((kind for kind in kinds if kind.__name__ == DRAW["server"]), FedAvg)()
    arguments = {"evaluate_fn": slow_down, "should_stop": has_improved}
    arguments = {name: function for name, function in arguments.items() if name == DRAW["server"]}
    first = ArrayRecord(Network().state_dict())
    result = strategy.start(grid=grid, initial_arrays=first, num_rounds=DRAW["rounds"], train_config=config, **arguments)
    context.state["result"] = result.arrays
