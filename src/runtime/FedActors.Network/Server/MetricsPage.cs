namespace FedActors.Network.Server;

/// <summary>Formats a seed node's metrics in the Prometheus text exposition format 0.0.4.</summary>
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
            Head(page, "named_metric", "A metric from the sites' scripts, pooled over all sites, as of the last committed "
                + "round.", "gauge");
            foreach ((string name, double value) in named)
            {
                page.Append(CultureInfo.InvariantCulture, $"fedactors_named_metric{{name=\"{Label(name)}\"}} {value:R}\n");
            }
        }

        EachRun(page, status.Runs ?? []);
        Counter(page, "update_bytes_total", "Bytes of updates received.", metrics.ReceivedBytes);
        Counter(page, "blob_bytes_total", "Bytes of models served as downloads.", metrics.SentBytes);
        Head(page, "refusals_total", "Requests, messages and sessions refused, by reason.", "counter");
        foreach ((string reason, long count) in metrics.Refusals)
        {
            page.Append(CultureInfo.InvariantCulture, $"fedactors_refusals_total{{reason=\"{reason}\"}} {count}\n");
        }

        Head(page, "start_time_seconds", "When the process started, as Unix time.", "gauge");
        page.Append(CultureInfo.InvariantCulture, $"fedactors_start_time_seconds {status.StartedAt.ToUnixTimeMilliseconds() / 1000.0:0.000}\n");
        return page.ToString();
    }

    /// <summary>
    /// Writes the per-run series, which have a <c>run</c> label. They use separate metric names, so that queries on the other
    /// metrics still return one series per seed node.
    /// </summary>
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
            Head(page, "run_named_metric", "A metric from the sites' scripts, pooled over all sites, as of the run's last "
                + "committed round.", "gauge");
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

/// <summary>A gauge for the state of a seed node and its run, exported to Prometheus and OpenTelemetry.</summary>
/// <param name="Name">The metric's name without the prefix fedactors_.</param>
/// <param name="Value">The current value; null if there is none.</param>
internal readonly record struct StateFigure(string Name, string Help, double? Value)
{
    /// <summary>Returns all gauges, always in the same order.</summary>
    public static IReadOnlyList<StateFigure> Of(SeedStatus status) =>
    [
        new("leading", "Whether this seed node is the leader.", status.Standing == "leading" ? 1 : 0),
        new("epoch", "The highest epoch that this seed node has seen.", status.Epoch),
        new("store_reachable", "Whether the store is reachable.", status.Store.IsReachable ? 1 : 0),
        new("alarms", "Number of alarms that need an operator's attention; `fedactors status` lists them.", status.Alarms.Count),
        new("sessions", "Nodes connected to this seed node.", status.Sessions),
        new("members", "Sites in the run; reported only by the leader.", status.Members),
        new("standby_seeds", "Standby seed nodes; reported only by the leader.", status.StandingBy?.Count),
        new("rounds_committed", "Committed rounds of the run, as known to this seed node.", status.Run?.Committed),
        new("round_asked", "Sites selected for the open round.", status.Run?.Round?.Asked),
        new("round_counted", "Updates counted in the open round.", status.Run?.Round?.Counted),
        new("loss", "Loss of the last committed round: the test loss on the seed node's examples, or else on the sites' "
            + "examples; the training loss if there are no test examples.", status.Run?.Loss),
        new("privacy_epsilon", "Privacy budget (epsilon) spent so far on the run's population, at the run's "
            + "delta.", status.Run?.Epsilon),
        new("privacy_epsilon_max", "Total privacy budget (maximum epsilon) of the run's population.", status.Run?.EpsilonMax),
        new("accuracy", "Accuracy of the last committed round on the same examples as the loss, 0 to 1; absent if not "
            + "measured.", status.Run?.Accuracy),
        new("runs", "Runs that have not ended, both queued and concurrent; reported only by the leader.",
            status.Standing == "leading" ? status.Runs?.Count(run => run.Phase != RunPhase.Ended) : null),
        new("certificate_expiry_timestamp_seconds", "When this seed node's current certificate expires, as Unix time.",
            status.Certificates?.ValidUntil.ToUnixTimeSeconds()),
        new("renewals_expiry_timestamp_seconds", "When this seed node's last signed renewal expires, as Unix time; absent if "
            + "it has none.", status.Certificates?.RenewedUntil?.ToUnixTimeSeconds()),
        new("root_expiry_timestamp_seconds", "When the root certificate expires, as Unix time.",
            status.Certificates?.RootValidUntil.ToUnixTimeSeconds()),
        new("member_certificate_expiry_timestamp_seconds", "The earliest expiry among the kits that called this seed node "
            + "in the last hour, as Unix time.", status.Certificates?.MembersValidUntil?.ToUnixTimeSeconds()),
        new("revocation_list", "The number of the revocation list in force.", status.Certificates?.RevocationList),
    ];
}

/// <summary>A per-run gauge, exported to Prometheus and OpenTelemetry.</summary>
/// <param name="Name">The metric's name without the prefix fedactors_.</param>
/// <param name="Of">Returns the current value for a run, or null if there is none.</param>
internal sealed record RunFigure(string Name, string Help, Func<RunStatus, double?> Of)
{
    public static IReadOnlyList<RunFigure> All { get; } =
    [
        new("run_waiting", "Whether the run is waiting for sites or for its turn; `fedactors status` gives the "
            + "reason.", run => run.Phase == RunPhase.Waiting ? 1 : 0),
        new("run_paused", "Whether the run is paused.", run => run.Phase == RunPhase.Paused ? 1 : 0),
        new("run_ended", "Whether the run has ended.", run => run.Phase == RunPhase.Ended ? 1 : 0),
        new("run_failing", "Whether the run, or its last attempt at a round, has failed.", run => run.IsFailing ? 1 : 0),
        new("run_members", "Sites in the run.", run => run.Members),
        new("run_rounds_committed", "Committed rounds of the run.", run => run.Committed),
        new("run_round_asked", "Sites selected for the run's open round.", run => run.Round?.Asked),
        new("run_round_counted", "Updates counted in the run's open round.", run => run.Round?.Counted),
        new("run_last_loss", "Loss of the run's last committed round.", run => run.Loss),
        new("run_last_accuracy", "Accuracy of the run's last committed round, 0 to 1.", run => run.Accuracy),
        new("run_privacy_epsilon", "Privacy budget (epsilon) spent so far on the run's population, at the run's "
            + "delta.", run => run.Epsilon),
        new("run_privacy_epsilon_max", "Total privacy budget (maximum epsilon) of the run's population.", run => run.EpsilonMax),
    ];
}
