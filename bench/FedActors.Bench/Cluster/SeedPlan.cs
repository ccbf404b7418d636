using System.Globalization;
using System.Text;

namespace FedActors.Bench.Cluster;

/// <summary>The configuration of a benchmark's seed node: a run without data or evaluation.</summary>
internal sealed record SeedPlan
{
    /// <summary>The number of float32 parameters in the model.</summary>
    public int Parameters { get; init; } = 1000;

    public required int Cohort { get; init; }

    /// <summary>The number of nodes required for the first round. Defaults to the cohort size.</summary>
    public int? MembersMin { get; init; }

    /// <summary>The number of rounds. The default is far more than any measurement needs.</summary>
    public int Rounds { get; init; } = 10_000_000;

    /// <summary>The store's address. Defaults to SQLite in the configuration's directory.</summary>
    public string Store { get; init; } = "sqlite:store";

    /// <summary>The loopback port, or 0 for a free one.</summary>
    public int Port { get; init; }

    /// <summary>False if the seed node starts without a run.</summary>
    public bool HasRun { get; init; } = true;

    public string Log { get; init; } = "info";

    public IReadOnlyList<string> Settings { get; init; } = [];

    /// <summary>False if <see cref="Settings"/> specify a model and data.</summary>
    public bool DrawsUpdates { get; init; } = true;

    /// <summary>The run's settings, excluding its name.</summary>
    public string RunSettings => string.Create(CultureInfo.InvariantCulture, $$"""
        run { rounds = {{Rounds}}, cohort = {{Cohort}}, members-min = {{MembersMin ?? Cohort}}, update-value-max = 1, examples-max = 1000 }
        clients.heartbeat = 1 s
        {{(DrawsUpdates ? NoData : "")}}
        """);

    private string NoData => string.Create(CultureInfo.InvariantCulture, $$"""
        model { kind = none, parameters = {{Parameters}} }
        data { source = none, centres = {{Math.Max(Cohort, MembersMin ?? 0)}} }
        training.synthetic = true
        """);

    public string Write(string kit, string directory)
    {
        Directory.CreateDirectory(directory);
        var text = new StringBuilder();
        text.AppendLine(CultureInfo.InvariantCulture, $$"""
            {{(HasRun ? $"name = bench\n{RunSettings}" : "")}}
            seed-node {
              kit = {{Quoted(kit)}}
              listen = "127.0.0.1:{{Port}}"
              store = {{Quoted(Store)}}
              state = state
              models-kept = 2
              log { format = json, level = {{Log}} }
            }
            """);
        foreach (string setting in Settings)
        {
            text.AppendLine(setting);
        }

        string file = Path.Combine(directory, "seed.conf");
        File.WriteAllText(file, text.ToString());
        return file;
    }

    private static string Quoted(string text) => $"\"{text}\"";
}
