using System.Text.Json;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using FedActors.Bench.Python;
using FedActors.Bench.Quality;

namespace FedActors.Bench.Costs;

/// <summary>One Flower app through the same faults, on FedActors and on both of Flower's engines.</summary>
internal static class BesideFlowerBench
{
    public static void Run(BenchReport report)
    {
        if (PythonPeer.RunWith(ScriptFederation.Python, "import flwr", []) is null)
        {
            report.Skip("a Flower app", "FEDACTORS_PYTHON must name a Python with flwr");
            return;
        }

        Dictionary<string, double> own = Play(report, "FedActors", Programs.Cli, Programs.Seed, Programs.Node);
        (string Name, Dictionary<string, double> Figures)[] peers =
            [("start_server", Play(report, "PlainServer")), ("SuperLink", Play(report, "SuperLink"))];

        Compare("processor time of a round", "cost", "ms", each => $"a round takes {each["round"]:0.00} s");
        Compare("a round with a straggler", "slow_round", "s",
            each => $"it finished {each["slow_tasks"]} tasks in {each["slow_rounds"]} rounds");
        Compare("a joiner's first finished task", "joiner", "s", _ => null);
        Compare("the next round after a killed site", "killed_site", "s", _ => null);
        Compare("rounds in 45 s after a killed server", "rounds_after_restart", "rounds",
            each => each.TryGetValue("restart", out double seconds) ? $"the first after {seconds:0.0} s" : "the run did not continue");

        void Compare(string what, string key, string unit, Func<Dictionary<string, double>, string?> describe)
        {
            report.Ours(what, own[key], unit, note: describe(own));
            foreach ((string name, Dictionary<string, double> figures) in peers)
            {
                report.Peer($"Flower's {name}", figures[key], unit, describe(figures));
            }
        }
    }

    private static Dictionary<string, double> Play(BenchReport report, string engine, params string[] programs)
    {
        report.Progress(engine);
        string script = Path.Combine(AppContext.BaseDirectory, "Costs", "beside_flower.py");
        string answer = AutoLimitsBench.InFolder(
            folder => PythonPeer.RunProgram(ScriptFederation.Python, [script, folder, engine, .. programs])
                ?? throw new InvalidOperationException($"{engine} has not finished the scenario."));
        return JsonElement.Parse(answer).EnumerateObject().ToDictionary(field => field.Name, field => field.Value.GetDouble());
    }
}
