using System.Diagnostics;
using FedActors.Bench.Cluster;

namespace FedActors.Bench.Python;

/// <summary>A seed node with SQLite, nodes and their Python scripts, each in a separate process.</summary>
internal sealed class ScriptFederation : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(15), LookEvery = TimeSpan.FromMilliseconds(100);

    private readonly BenchCluster _cluster = new();
    private readonly List<SeedProcess> _nodes = [];
    private SeedProcess? _seed;

    /// <param name="script">The name of a script in this folder.</param>
    /// <param name="model">The contents of model.json, which the script reads.</param>
    public ScriptFederation(string script, string model)
    {
        File.Copy(Path.Combine(AppContext.BaseDirectory, "Python", script), PathOf("train.py"));
        File.WriteAllText(PathOf("model.json"), model);
    }

    public static string Python { get; } = Environment.GetEnvironmentVariable("FEDACTORS_PYTHON") is { Length: > 0 } set ? set : "python3";

    public int Seed => _seed!.Id;

    public int Node => _nodes[0].Id;

    public int Sites { get; init; } = 1;

    public bool IsMasked { get; init; }

    /// <summary>Further settings of the seed node and its run, which is otherwise plain FedAvg without compression.</summary>
    public string Settings { get; init; } = "";

    /// <summary>The address of a proxy through which the nodes connect; null for none.</summary>
    public string? Address { get; init; }

    /// <summary>The trainer's peak resident memory during the rounds awaited so far.</summary>
    public double TrainerMegabytes { get; private set; }

    public string PathOf(string file) => Path.Combine(_cluster.Path, file);

    /// <summary>Runs a program in the script's folder, and returns what it printed.</summary>
    public string Run(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = _cluster.Path, RedirectStandardOutput = true };
        start.Environment["OMP_NUM_THREADS"] = "1";
        using Process process = Process.Start(start)!;
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? output : throw new InvalidOperationException($"{program} exited with code "
            + $"{process.ExitCode}.");
    }

    /// <summary>Writes the initial model, then starts the seed node and the nodes.</summary>
    public void Start(int rounds)
    {
        string script = $$"""
            model { kind = python, script = train.py }
            data { source = none, centres = {{Sites}} }
            trainer.python = "{{Python}}"

            """;
        File.WriteAllText(PathOf("first.conf"), $"{script}run.cohort = 1");
        Run("dotnet", Programs.Cli, "model", "first", "first.conf", "--to", "first.safetensors");
        File.WriteAllText(PathOf("seed.conf"), $$"""
            name = bench
            run { rounds = {{rounds}}, cohort = {{Sites}}, members-min = {{Sites}}, deadline = 1 h }
            model { kind = python, from = first.safetensors }
            data { source = none, centres = {{Sites}} }
            training { automatic = false, epochs = 1, learning-rate = 0.01 }
            compression.automatic = false
            aggregation.encryption = {{(IsMasked ? "secagg-plus" : "none")}}
            seed-node { kit = "{{_cluster.SeedKit("seed-1")}}", listen = "127.0.0.1:0", store = "sqlite:store", state = seed }
            seed-node { models-kept = 2, log.format = json }
            {{Settings}}
            """);
        _seed = SeedProcess.Start("seed-1", PathOf("seed.conf"));
        foreach ((int site, string kit) in _cluster.Kits(Sites).Index())
        {
            _nodes.Add(SeedProcess.LaunchNode($"node-{site}", _cluster.Write($"node-{site}.conf", $$"""
                {{script}}
                node { kit = "{{kit}}", seeds = ["{{Address ?? _seed.Address}}"], state = node-{{site}}, log.format = json }
                {{(IsMasked ? "" : "node.policy.permissions = [unmasked-updates]")}}
                """)));
        }

        File.WriteAllText(PathOf("hosts.txt"), $"{Seed} {Node}");
    }

    /// <summary>Returns the seed node's log line as soon as it has committed the round.</summary>
    public SeedLine AwaitRound(int round) =>
        _seed!.Await("round", TimeSpan.FromMinutes(2), said => said.Word("round") == $"{round}");

    /// <summary>Waits until the seed node has committed the given number of rounds.</summary>
    public void AwaitRounds(int rounds)
    {
        for (long began = Stopwatch.GetTimestamp(); _seed!.Lines("round").Count < rounds; Thread.Sleep(LookEvery))
        {
            if (_seed.HasExited || _nodes[0].HasExited || _seed.Lines("run-ended").Count > 0 && _seed.Lines("round").Count < rounds
                || Stopwatch.GetElapsedTime(began) > Patience)
            {
                throw new InvalidOperationException($"Round {rounds} was not committed.\nSeed "
                    + $"node:\n{_seed.Tail()}\nNode:\n{_nodes[0].Tail()}");
            }

            // The trainer exits when the run ends, so its peak memory must be read while it runs.
            TrainerMegabytes = Math.Max(TrainerMegabytes, PeakOfChildren(Node));
        }
    }

    public void Dispose()
    {
        _nodes.ForEach(node => node.Dispose());
        _seed?.Dispose();
        _cluster.Dispose();
    }

    private static double PeakOfChildren(int process)
    {
        try
        {
            return ProcessFacts.ListChildren(process).Sum(child => ProcessFacts.Megabytes(child, "VmHWM"));
        }
        catch (Exception error) when (error is IOException or InvalidOperationException)
        {
            // The trainer has just ended.
            return 0;
        }
    }
}
