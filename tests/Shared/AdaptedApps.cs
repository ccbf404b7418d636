using System.Globalization;

namespace Shared;

/// <summary>
/// A small client for Flower and NVFlare. There are twelve arrays, and array i starts at i. Site s moves each towards s by the
/// fraction 1 / (2 + its earlier tasks) and has the weight s + 1. Its test loss is the squared distance of the last array from
/// s.
/// </summary>
internal static class AdaptedApps
{
    public const int Arrays = 12;

    private const string Replaces = ", trainer.replace-server-logic = true";

    public const string Project = """
        [tool.flwr.app.components]
        serverapp = "app:server"
        clientapp = "app:client"

        [tool.flwr.app.config]
        step.scale = 0.0
        """;

    /// <summary>The client as a Flower Message API app.</summary>
    public const string Flower = """
        import numpy as np
        from flwr.app import ArrayRecord, ConfigRecord, Message, MetricRecord, RecordDict
        from flwr.clientapp import ClientApp
        from flwr.serverapp import ServerApp
        from flwr.serverapp.strategy import FedAvg
        from model import pause

        client, server = ClientApp(), ServerApp()

        @client.train()
        def train(message, context):
            site, arrays = context.node_config["partition-id"], message.content["arrays"].to_numpy_ndarrays()
            assert [array.shape for array in arrays[:-1]] == [(i + 1,) for i in range(12)] and arrays[-1].dtype == np.int64
            done = context.state.get("done", {"tasks": 0})["tasks"]
            context.state["done"] = MetricRecord({"tasks": done + 1})
            pause(done)
            share = message.content["config"]["scale"] / (2 + done)
            moved = [array + share * (site - array) for array in arrays[:-1]] + arrays[-1:]
            metrics = MetricRecord({"num-examples": site + 1, "site": site})
            return Message(RecordDict({"arrays": ArrayRecord(moved), "metrics": metrics}), reply_to=message)

        @client.evaluate()
        def evaluate(message, context):
            site, last = context.node_config["partition-id"], message.content["arrays"].to_numpy_ndarrays()[11]
            metrics = MetricRecord({"num-examples": site + 1, "distance": float(last[0] - site) ** 2})
            return Message(RecordDict({"metrics": metrics}), reply_to=message)

        @server.main()
        def main(grid, context):
            first = [np.full(i + 1, i, "float32") for i in range(12)] + [np.array(7)]
            config = ConfigRecord({"scale": context.run_config["step.scale"]})
            FedAvg().start(grid=grid, initial_arrays=ArrayRecord(first), train_config=config)
            raise AssertionError("the server app must not go on")
        """;

    /// <summary>
    /// The client as a NumPyClient, with a server that has no initial arrays and a strategy that FedActors replaces.
    /// </summary>
    public const string NumPyClient = """
        import numpy as np
        from flwr.client import ClientApp, NumPyClient
        from flwr.common import MetricRecord
        from flwr.server import ServerApp, ServerAppComponents
        from flwr.server.strategy import FedMedian

        class Client(NumPyClient):
            def __init__(self, context):
                self.site, self.memory = context.node_config["partition-id"], context.state

            def get_parameters(self, config):
                return [np.full(i + 1, i, "float32") for i in range(12)]

            def fit(self, parameters, config):
                done = self.memory.get("done", {"tasks": 0})["tasks"]
                self.memory["done"] = MetricRecord({"tasks": done + 1})
                share = config["scale"] / (1 + config["round"])
                assert config["round"] == done + 1
                return [each + share * (self.site - each) for each in parameters], self.site + 1, {"site": self.site, "text": "x"}

            def evaluate(self, parameters, config):
                return 0.0, self.site + 1, {"distance": float(parameters[11][0] - self.site) ** 2}

        def components(context):
            scale = context.run_config["step.scale"]
            return ServerAppComponents(strategy=FedMedian(on_fit_config_fn=lambda number: {"scale": scale, "round": number}))

        client = ClientApp(lambda context: Client(context).to_client())
        server = ServerApp(server_fn=components)
        """;

    /// <summary>The initial model for NVFlare. While a file named hold exists, no client finishes its second task.</summary>
    public const string Model = """
        import os, time
        import numpy as np

        def first(arrays):
            return {str(i): np.full(i + 1, i, "float32") for i in range(arrays)}

        def pause(done):
            while done == 1 and os.path.exists("hold"):
                time.sleep(0.02)
        """;

    /// <summary>A script that counts its tasks in a variable. Odd sites send differences.</summary>
    public const string Nvflare = """
        import argparse
        import nvflare.client as flare
        from nvflare.app_common.abstract.fl_model import ParamsType
        from nvflare.client.tracking import SummaryWriter
        from model import pause

        parser = argparse.ArgumentParser()
        parser.add_argument("--scale", type=float, required=True)
        scale = parser.parse_args().scale
        flare.init()
        site, done, writer = int(flare.get_site_name().split("-")[1]) - 1, 0, SummaryWriter()
        while flare.is_running():
            params, meta = flare.receive().params, {"NUM_STEPS_CURRENT_ROUND": site + 1}
            assert list(params) == [str(i) for i in range(12)]
            if flare.is_evaluate():
                flare.send(flare.FLModel(metrics={"distance": float(params["11"][0] - site) ** 2}, meta=meta))
                continue
            number = flare.receive().current_round
            assert done >= number, "the script's variables were lost"
            pause(number)
            steps = {name: scale / (2 + number) * (site - array) for name, array in params.items()}
            done += 1
            writer.add_scalar("site", site - 1)
            if site % 2:
                flare.send(flare.FLModel(params=steps, params_type=ParamsType.DIFF, meta=meta))
            else:
                flare.send(flare.FLModel(params={name: params[name] + steps[name] for name in params}, meta=meta))
            writer.add_scalar("site", site + 1)
        """;

    /// <summary>Writes a client's files.</summary>
    /// <returns>The settings of the run, and those that only a site needs.</returns>
    public static (string Run, string Site) Write(string directory, string client)
    {
        File.WriteAllText(Path.Combine(directory, "pyproject.toml"), Project);
        File.WriteAllText(Path.Combine(directory, "model.py"), Model);
        File.WriteAllText(Path.Combine(directory, "app.py"), client);
        string folder = directory.Replace('\\', '/');
        return IsFlower(client)
            ? ("model { kind = flower, settings.step.scale = 1 }",
                $"model.script = \"{folder}\"{(client.Contains("FedMedian", StringComparison.Ordinal) ? Replaces : "")}")
            : ("model { kind = nvflare, arguments = [\"--scale\", 1] }",
                $"model {{ script = \"{folder}/app.py\", class = \"model.first(arrays=12)\" }}");
    }

    public static string Named(string name) => name switch { "flower" => Flower, "numpy-client" => NumPyClient, _ => Nvflare };

    /// <summary>Returns the Python module that a client requires.</summary>
    public static string ModuleOf(string client) => IsFlower(client) ? "flwr" : "numpy";

    /// <summary>Computes FedAvg by hand: the value of every entry of the named array after some rounds with all sites.</summary>
    public static double Expected(string array, int sites, int rounds)
    {
        double value = double.Parse(array, CultureInfo.InvariantCulture);
        for (int round = 0; round < rounds; round++)
        {
            value = Mean(sites, site => value + ((site - value) / (2 + round)));
        }

        return value;
    }

    public static double Mean(int sites, Func<int, double> of) =>
        Enumerable.Range(0, sites).Sum(site => (site + 1) * of(site)) / Enumerable.Range(1, sites).Sum();

    private static bool IsFlower(string client) => client.Contains("flwr", StringComparison.Ordinal);
}
