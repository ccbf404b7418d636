using System.Diagnostics;
using FedActors.Core.Rounds;

namespace FedActors.Bench.Cluster;

/// <summary>A seed node whose own run only waits, and a node process for each table.</summary>
internal sealed class StudyCluster : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly BenchCluster _cluster = new();
    private readonly SeedProcess _seed;
    private readonly SeedProcess[] _nodes;
    private readonly Operator _operator;
    private readonly DelayLine? _line;
    private int _runs;

    /// <param name="tables">The lines of each site's CSV file.</param>
    /// <param name="waiting">The settings of the seed node's own run.</param>
    /// <param name="policy">The settings in each site's <c>node.policy</c>.</param>
    /// <param name="oneWay">The delay between each node and the seed node, in each direction.</param>
    public StudyCluster(IEnumerable<string>[] tables, string waiting, string policy, TimeSpan oneWay = default)
    {
        _seed = SeedProcess.Start("seed-1", _cluster.Write("seed.conf", $$"""
            {{waiting}}
            seed-node { kit = "{{_cluster.SeedKit("seed-1")}}", listen = "127.0.0.1:0", store = "sqlite:store", state = state, log.format = json }
            """));
        _operator = new Operator(_cluster, [_seed.Address]);
        _line = oneWay > TimeSpan.Zero ? new DelayLine(new Uri(_seed.Address).Port, oneWay) : null;
        string address = _line is null ? _seed.Address : $"https://localhost:{_line.Port}";
        _nodes = [.. _cluster.Kits(tables.Length).Select((kit, site) => SeedProcess.LaunchNode($"node-{site}", _cluster.Write($"node-{site}.conf", $$"""
            node { kit = "{{kit}}", seeds = ["{{address}}"], state = state-{{site}}, log.format = json, policy { {{policy}} } }
            data { source = csv, csv.file = "{{_cluster.Write($"table-{site}.csv", string.Join('\n', tables[site]))}}" }
            """)))];
        _seed.Await("waiting", Patience, line => line.Word("reason")?.Split("node-").Length > tables.Length);
        SchemaBench.AwaitCalm([.. _nodes, _seed]);
    }

    /// <summary>Runs <c>fedactors start --wait</c> with these settings.</summary>
    public StudyTiming Run(string settings)
    {
        double Used() => _nodes.Append(_seed).Sum(process => ProcessFacts.ProcessorSeconds(process.Id));
        (int from, double used, long began) = (_seed.LineCount, Used(), Stopwatch.GetTimestamp());
        _operator.StartNow($"run-{++_runs}", settings, "--wait");
        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        SeedLine end = _seed.Await("run-ended", Patience, line => line.Word("reason") == nameof(RunEndReason.TargetReached), from);
        return new StudyTiming(seconds, Used() - used, _seed.Lines("round", from), end);
    }

    public void Dispose()
    {
        Parallel.ForEach(_nodes, node => node.Dispose());
        _seed.Dispose();
        _line?.DisposeAsync().AsTask().GetAwaiter().GetResult();
        _cluster.Dispose();
    }
}

/// <param name="Seconds">The duration of the command.</param>
/// <param name="ProcessorSeconds">The processor time of the seed node and all nodes.</param>
/// <param name="Lines">The seed node's log lines for committed rounds. A run of trees logs its first round and only some others.</param>
/// <param name="End">The log line for the end of the run.</param>
internal sealed record StudyTiming(double Seconds, double ProcessorSeconds, IReadOnlyList<SeedLine> Lines, SeedLine End)
{
    /// <summary>The duration of each logged round in seconds.</summary>
    public double[] Rounds => [.. Lines.Select(line => line.Fields.GetProperty("seconds").GetDouble())];

    public int RoundCount => End.Fields.GetProperty("rounds").GetInt32();

    /// <summary>The time from the start of the first round to the end of the run.</summary>
    public double RoundSeconds => Rounds[0] + Stopwatch.GetElapsedTime(Lines[0].At, End.At).TotalSeconds;
}
