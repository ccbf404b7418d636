using System.Diagnostics;
using Contracts.Postgres;
using FedActors.Bench.Harness;
using FedActors.Bench.Python;
using FedActors.Data.Published;
using Shared;

namespace FedActors.Bench.Cluster;

/// <summary>
/// Trains the CNN with the settings of <c>init</c> at five node processes on 10 Mbit/s links. A node and then the leader are
/// killed. The models are scored on images that no site has.
/// </summary>
internal static class LinkTrainingBench
{
    private const int Sites = 5, Images = 3000, DropoutAfter = 3, FailoverAfter = 8;
    private const double BytesPerSecond = 10e6 / 8;

    private static readonly TimeSpan Patience = TimeSpan.FromHours(1), IntoRound = TimeSpan.FromSeconds(1);

    public static void Run(BenchReport report)
    {
        if (DatasetLocation.Find("fashion-mnist") is not { } data || PostgresServer.Missing is not null)
        {
            report.Peer("the CNN", null, "%", PostgresServer.Missing ?? "fashion-mnist was not found: set FEDACTORS_DATA");
            return;
        }

        using var images = new ScriptFederation("site_images.py", "{}");
        images.Run(ScriptFederation.Python, "train.py", Path.GetFullPath(data), ".", $"{Sites}", $"{Images}", "1", "10000");
        string[] length = report.IsQuick ? ["--set", $"run.rounds={FailoverAfter + 2}"] : [];
        (double masked, string cost) = Train(images.PathOf(""), "masked", ["--masks", .. length]);
        report.Ours("accuracy with --masks", masked, "%", note: cost);
        if (!report.IsQuick)
        {
            (double plain, cost) = Train(
                images.PathOf(""), "plain", ["--set", "aggregation.encryption=none", "--set", "compression.automatic=false"]);
            report.Limit("accuracy of unmasked float32", plain, "%", cost);
            report.Ours("below float32", plain - masked, "points", atMost: 0.5);
        }
    }

    /// <summary>Returns the percentage of images whose predicted class is the name of their folder.</summary>
    public static double ReadAccuracy(string predictions) =>
        100 * File.ReadLines(predictions).Skip(1).Select(line => line.Split(','))
        .Average(row => Path.GetFileName(Path.GetDirectoryName(row[0])) == row[1] ? 1 : 0);

    private static (double Accuracy, string Cost) Train(string images, string name, string[] options)
    {
        string study = Path.Combine(images, name);
        string Kit(string holder, string file = "") => Path.Combine(study, "kits", holder, file);
        int[] ports = FreePorts.Take(2);
        Programs.Execute(
        [
            "init", "--to", study, "--port", $"{ports[1]}", .. options,
            .. Enumerable.Range(0, Sites).Select(site => $"s{site}={Path.Combine(images, $"s{site}")}"),
        ]);
        Programs.Execute(["provision", "issue", "--ca", Path.Combine(study, "ca"), "--role", "seed", "--name", "seed-2",
            "--host", "127.0.0.1", "--to", Kit("seed-2")]);
        File.Copy(Kit("seed-1", "seed.conf"), Kit("seed-2", "seed.conf"), overwrite: true);

        using var postgres = new PostgresServer(isDurable: true);
        DelayLine[] lines = [.. ports.Select(port => new DelayLine(port, TimeSpan.FromMilliseconds(25), BytesPerSecond))];
        string[] addresses = [.. lines.Select(line => $"\"https://127.0.0.1:{line.Port}\"")];
        string common = $"seeds = [{string.Join(", ", addresses)}], log.format = json", store = postgres.Address(name);
        List<SeedProcess> all = [];
        try
        {
            foreach ((int index, string seed) in ((string[])["seed-1", "seed-2"]).Index())
            {
                File.AppendAllText(Kit(seed, "seed.conf"), $$"""
                    seed-node { {{common}}, store = "{{store}}" }
                    seed-node { listen = "127.0.0.1:{{ports[index]}}", advertise = {{addresses[index]}} }
                    """);
                all.Add(SeedProcess.Start(seed, Kit(seed, "seed.conf")));
                all[index].Await(index == 0 ? "leads" : "follows", Patience);
            }

            long began = Stopwatch.GetTimestamp();
            foreach (string file in Enumerable.Range(0, Sites).Select(site => Kit($"s{site}", "node.conf")))
            {
                File.AppendAllText(file, $"node {{ {common} }}\nthreads = 1");
                all.Add(SeedProcess.LaunchNode(file, file));
            }

            Disturb(all);
            TimeSpan took = Stopwatch.GetElapsedTime(began, all[1].Await("run-ended", Patience).At);
            string cost = $"{all[1].Lines("round")[^1].Word("round")} rounds, {lines.Sum(line => line.Delivered) / 1e6:0} MB, "
                + $"{took.TotalSeconds:0} s";
            return (Accuracy(Kit("operator"), name, Path.Combine(images, "fresh")), cost);
        }
        finally
        {
            all.Reverse();
            all.ForEach(process => process.Dispose());
            Array.ForEach(lines, line => line.DisposeAsync().AsTask().GetAwaiter().GetResult());
        }
    }

    /// <param name="all">The leader first, and a node last, whose name is its configuration file.</param>
    private static void Disturb(List<SeedProcess> all)
    {
        (SeedProcess leader, SeedProcess node) = (all[0], all[^1]);
        KillAfter(DropoutAfter, node);
        leader.Await("round", Patience, said => said.Word("counted") == $"{Sites - 1}");
        all.Add(SeedProcess.LaunchNode(node.Name, node.Name));
        KillAfter(FailoverAfter, leader);

        void KillAfter(int round, SeedProcess process)
        {
            leader.Await("round", Patience, said => said.Word("round") == $"{round}");
            Thread.Sleep(IntoRound);
            process.Kill();
        }
    }

    private static double Accuracy(string kit, string run, string images)
    {
        string model = Path.Combine(kit, "model.safetensors"), predictions = Path.Combine(kit, "predictions.csv");
        Programs.Execute(["model", "export", "--run", run, "--kit", kit, "--to", model]);
        Programs.Execute(["predict", "--model", model, "--data", images, "--to", predictions]);
        return ReadAccuracy(predictions);
    }
}
