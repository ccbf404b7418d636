namespace FedActors.Runs.Local;

/// <summary>Exports the progress of this process's runs, one at a time, to tools such as TensorBoard.</summary>
/// <param name="reportFailure">Receives export failures. May be called on any thread.</param>
internal sealed class RunExport(ExportOptions options, Action<string> reportFailure) : IDisposable
{
    private readonly RunExports _exports = RunExports.Of(options, Environment.GetEnvironmentVariable, reportFailure);

    /// <summary>
    /// Exports the events that <paramref name="train"/> writes to the log. The end of the run is exported even if training
    /// throws.
    /// </summary>
    public RunSummary Record(FederationOptions federation, bool isVirtualTime, RunLog log, Func<RunSummary> train)
    {
        var run = new ExportedRun
        {
            Options = federation, IsVirtualTime = isVirtualTime, NameOf = client => $"centre-{client.Value}",
        };
        log.Recalled = rounds => run.Read = (from, countMax) => [.. rounds.Skip(from - 1).Take(countMax)];
        log.Heard += _exports.Observe;
        _exports.Begin(run);
        RunSummary? summary = null;
        try
        {
            summary = train();
            ExportScores(federation.Run.RunId, summary);
            return summary;
        }
        finally
        {
            ExportOutcome outcome = summary?.Outcome switch
            {
                RunOutcome.Finished => ExportOutcome.Done,
                RunOutcome.Stopped => ExportOutcome.Stopped,
                _ => ExportOutcome.Failed,
            };
            _exports.End(outcome, summary?.ModelDigest ?? "");
        }
    }

    public void Dispose() => _exports.Dispose();

    private void ExportScores(string runId, RunSummary summary)
    {
        int round = summary.Best?.Round ?? summary.CommittedRounds;
        if (summary.Metrics is { } metrics)
        {
            _exports.Judge(round, metrics);
        }

        _exports.JudgeNamed(round, summary.Named.Tested().ByLabel(), endsCurves: false);
        foreach (CentreRow row in summary.Centres?.Rows ?? [])
        {
            var report = new CentreReport(round, row.Accuracy, row.Loss, row.PersonalAccuracy, row.PersonalLoss)
            {
                Metrics = row.NamedMetrics?
                    .Select(metric => new NamedMetric(metric.Key, MetricKind.Mean, metric.Value, 1)).OrNull(),
            };
            _exports.Hear(runId, new ClientId(row.Centre), report, isOfExported: true);
        }
    }
}
