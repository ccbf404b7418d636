namespace FedActors.Network.Server;

/// <summary>A seed's figures in the text that Prometheus and its kin collect (exposition format 0.0.4).</summary>
internal static class MetricsPage
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    public static string Of(SeedStatus status, NetworkMetrics metrics)
    {
        var page = new StringBuilder();
        foreach (StateFigure figure in StateFigure.Of(status))
        {
            Gauge(page, figure);
        }

        if (status.Run?.Measured?.Named.ByLabel() is { } named)
        {
            Head(page, "named_metric", "A metric of the sites' scripts over all sites, as of the last committed round.", "gauge");
            foreach ((string name, double value) in named)
            {
                page.Append(CultureInfo.InvariantCulture, $"fedactors_named_metric{{name=\"{Label(name)}\"}} {value:R}\n");
            }
        }

        EachRun(page, status.Runs ?? []);
        Counter(page, "update_bytes_total", "Bytes of updates received.", metrics.ReceivedBytes);
        Counter(page, "blob_bytes_total", "Bytes of models sent by request.", metrics.SentBytes);
        Head(page, "refusals_total", "Requests, messages and sessions refused, by reason.", "counter");
        foreach ((string reason, long count) in metrics.Refusals)
        {
            page.Append(CultureInfo.InvariantCulture, $"fedactors_refusals_total{{reason=\"{reason}\"}} {count}\n");
        }

        Head(page, "start_time_seconds", "When the process started, as Unix time.", "gauge");
        page.Append(CultureInfo.InvariantCulture, $"fedactors_start_time_seconds {status.StartedAt.ToUnixTimeMilliseconds() / 1000.0:0.000}\n");
        return page.ToString();
    }

    /// <summary>Series with a <c>run</c> label. They have names of their own, so that queries of the others still find one series for a seed.</summary>
    private static void EachRun(StringBuilder page, IReadOnlyList<RunStatus> runs)
    {
        foreach (RunFigure figure in RunFigure.All.Where(figure => runs.Any(run => figure.Of(run) is not null)))
        {
            Head(page, figure.Name, figure.Help, "gauge");
            foreach (RunStatus run in runs.Where(run => figure.Of(run) is not null))
            {
                page.Append(CultureInfo.InvariantCulture, $"fedactors_{figure.Name}{{run=\"{Label(run.RunId)}\"}} {figure.Of(run):R}\n");
            }
        }

        (string Run, string Name, double Value)[] named =
            [.. runs.SelectMany(run => run.Measured?.Named.ByLabel()?.ToArray() ?? [], (run, metric) => (run.RunId, metric.Key, metric.Value))];
        if (named.Length > 0)
        {
            Head(page, "run_named_metric", "A metric of the sites' scripts over all sites, as of the run's last committed round.", "gauge");
        }

        foreach ((string run, string name, double value) in named)
        {
            page.Append(CultureInfo.InvariantCulture, $"fedactors_run_named_metric{{run=\"{Label(run)}\",name=\"{Label(name)}\"}} {value:R}\n");
        }
    }

    private static string Label(string text) => text.Replace("\\", "\\\\", StringComparison.Ordinal)
        .Replace("\"", "\\\"", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);

    private static void Gauge(StringBuilder page, StateFigure figure)
    {
        if (figure.Value is { } known)
        {
            Head(page, figure.Name, figure.Help, "gauge");
            page.Append(CultureInfo.InvariantCulture, $"fedactors_{figure.Name} {known:R}\n");
        }
    }

    private static void Counter(StringBuilder page, string name, string help, long value)
    {
        Head(page, name, help, "counter");
        page.Append(CultureInfo.InvariantCulture, $"fedactors_{name} {value}\n");
    }

    private static void Head(StringBuilder page, string name, string help, string type) =>
        page.Append(CultureInfo.InvariantCulture, $"# HELP fedactors_{name} {help}\n# TYPE fedactors_{name} {type}\n");
}

/// <summary>A figure of how a seed and its run stand, for Prometheus and for OpenTelemetry.</summary>
/// <param name="Name">Its name, after fedactors_.</param>
/// <param name="Value">Its value; null where there is none now.</param>
internal readonly record struct StateFigure(string Name, string Help, double? Value)
{
    /// <summary>All of them, always in the same order.</summary>
    public static IReadOnlyList<StateFigure> Of(SeedStatus status) =>
    [
        new("leading", "Whether this seed leads.", status.Standing == "leading" ? 1 : 0),
        new("epoch", "The greatest epoch this seed has heard of.", status.Epoch),
        new("store_reachable", "Whether the store answers.", status.Store.IsReachable ? 1 : 0),
        new("alarms", "What an operator should look at; status has the sentences.", status.Alarms.Count),
        new("sessions", "Nodes connected to this seed.", status.Sessions),
        new("members", "Members of the run; absent where this seed does not lead.", status.Members),
        new("standby_seeds", "Seeds that take over when this one is gone; absent where this seed does not lead.", status.StandingBy?.Count),
        new("rounds_committed", "Committed rounds of the run, as far as this seed knows.", status.Run?.Committed),
        new("round_asked", "Centres asked in the open round.", status.Run?.Round?.Asked),
        new("round_counted", "Updates counted in the open round.", status.Run?.Round?.Counted),
        new("loss", "Loss of the last committed round: on the seed's test examples, else on the centres' own, else of their training.", status.Run?.Loss),
        new("privacy_epsilon", "What the run's population has been charged, at the run's delta.", status.Run?.Epsilon),
        new("privacy_epsilon_max", "The privacy budget of the run's population.", status.Run?.EpsilonMax),
        new("accuracy", "Accuracy of the last committed round on the same examples, 0 to 1; absent where nobody measured.", status.Run?.Accuracy),
        new("runs", "Runs under way, in the queue and beside it; absent where this seed does not lead.",
            status.Standing == "leading" ? status.Runs?.Count(run => run.Phase != "ended") : null),
    ];
}

/// <summary>A figure that each run has, for Prometheus and for OpenTelemetry.</summary>
/// <param name="Name">Its name, after fedactors_.</param>
/// <param name="Of">Its value in a run; null if there is none now.</param>
internal sealed record RunFigure(string Name, string Help, Func<RunStatus, double?> Of)
{
    public static IReadOnlyList<RunFigure> All { get; } =
    [
        new("run_waiting", "Whether the run waits, for sites or for its turn; status says for what.", run => run.Phase == "waiting" ? 1 : 0),
        new("run_paused", "Whether the run is paused.", run => run.Phase == "paused" ? 1 : 0),
        new("run_ended", "Whether the run has ended.", run => run.Phase == "ended" ? 1 : 0),
        new("run_failing", "Whether the run, or its last attempt at a round, has failed.", run => run.IsFailing ? 1 : 0),
        new("run_members", "Members of the run.", run => run.Members),
        new("run_rounds_committed", "Committed rounds of the run.", run => run.Committed),
        new("run_round_asked", "Centres asked in the run's open round.", run => run.Round?.Asked),
        new("run_round_counted", "Updates counted in the run's open round.", run => run.Round?.Counted),
        new("run_last_loss", "Loss of the run's last committed round.", run => run.Loss),
        new("run_last_accuracy", "Accuracy of the run's last committed round, 0 to 1.", run => run.Accuracy),
        new("run_privacy_epsilon", "What the run's population has been charged, at the run's delta.", run => run.Epsilon),
        new("run_privacy_epsilon_max", "The privacy budget of the run's population.", run => run.EpsilonMax),
    ];
}
