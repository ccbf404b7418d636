using System.Diagnostics;
using System.Globalization;
using FedActors.Bench.Cluster;

namespace FedActors.Bench.Python;

/// <summary>A seed node with SQLite, a node and its Python script, each in a separate process.</summary>
internal sealed class ScriptFederation : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(15), LookEvery = TimeSpan.FromMilliseconds(100);

    private readonly BenchCluster _cluster = new();
    private SeedProcess? _seed, _node;

    /// <param name="script">The name of a script in this folder.</param>
    /// <param name="model">The contents of model.json, which the script reads.</param>
    public ScriptFederation(string script, string model)
    {
        File.Copy(Path.Combine(AppContext.BaseDirectory, "Python", script), PathOf("train.py"));
        File.WriteAllText(PathOf("model.json"), model);
    }

    public static string Python { get; } = Environment.GetEnvironmentVariable("FEDACTORS_PYTHON") is { Length: > 0 } set ? set : "python3";

    public int Seed => _seed!.Id;

    public int Node => _node!.Id;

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

    /// <summary>Writes the initial model, then starts the seed node and the node.</summary>
    public void Start(int rounds)
    {
        string script = $$"""
            model { kind = python, script = train.py }
            data { source = none, centres = 1 }
            trainer.python = "{{Python}}"

            """;
        File.WriteAllText(PathOf("first.conf"), $"{script}run.cohort = 1");
        Run("dotnet", Programs.Cli, "model", "first", "first.conf", "--to", "first.safetensors");
        File.WriteAllText(PathOf("seed.conf"), $$"""
            name = bench
            run { rounds = {{rounds}}, cohort = 1, members-min = 1, deadline = 1 h }
            model { kind = python, from = first.safetensors }
            data { source = none, centres = 1 }
            training { epochs = 1, learning-rate = 0.01 }
            seed-node { kit = "{{_cluster.SeedKit("seed-1")}}", listen = "127.0.0.1:0", store = "sqlite:store", state = seed }
            seed-node { models-kept = 2, log.format = json }
            """);
        _seed = SeedProcess.Start("seed-1", PathOf("seed.conf"));
        File.WriteAllText(PathOf("node.conf"), $$"""
            {{script}}node { kit = "{{_cluster.Kits(1)[0]}}", seeds = ["{{_seed.Address}}"], state = node, log.format = json }
            """);
        _node = SeedProcess.LaunchNode("node", PathOf("node.conf"));
        File.WriteAllText(PathOf("hosts.txt"), $"{Seed} {Node}");
    }

    /// <summary>Waits until the seed node has committed the given number of rounds.</summary>
    public void AwaitRounds(int rounds)
    {
        for (long began = Stopwatch.GetTimestamp(); _seed!.Lines("round").Count < rounds; Thread.Sleep(LookEvery))
        {
            if (_seed.HasExited || _node!.HasExited || _seed.Lines("run-ended").Count > 0 && _seed.Lines("round").Count < rounds
                || Stopwatch.GetElapsedTime(began) > Patience)
            {
                throw new InvalidOperationException($"Round {rounds} was not committed.\nSeed "
                    + $"node:\n{_seed.Tail()}\nNode:\n{_node!.Tail()}");
            }

            // The trainer exits when the run ends, so its peak memory must be read while it runs.
            TrainerMegabytes = Math.Max(TrainerMegabytes, PeakOfChildren(Node));
        }
    }

    public void Dispose()
    {
        _node?.Dispose();
        _seed?.Dispose();
        _cluster.Dispose();
    }

    private static double PeakOfChildren(int process)
    {
        try
        {
            return Directory.GetDirectories($"/proc/{process}/task")
                .SelectMany(thread => File.ReadAllText($"{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Sum(child => ProcessFacts.Megabytes(int.Parse(child, CultureInfo.InvariantCulture), "VmHWM"));
        }
        catch (Exception error) when (error is IOException or InvalidOperationException)
        {
            // A thread or the trainer has just ended.
            return 0;
        }
    }
}
