using System.Diagnostics;

namespace FedActors.Runs.Tabular;

/// <summary>
/// Reports the progress of boosted trees trained in this process to the caller, the progress file and the exporters.
/// </summary>
internal sealed class TreeProgress(ExportedRun run, ProgressFile? file, MessageSink messages) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly RunExports _exports = BeginExports(run, messages);
    private readonly OutlookClock _clock = new(TimeProvider.System);
    private long _shownAt = Stopwatch.GetTimestamp();
    private int _iteration;
    private IterationReport? _report;
    private bool _hasShownCost;

    /// <summary>Starts reporting a study's progress. Returns null if the study does not train trees.</summary>
    public static TreeProgress? Follow(StudyRehearsal study, ExportedRun run, string? progressPath, MessageSink messages)
    {
        if (!run.Options.TrainsModel)
        {
            return null;
        }

        ProgressFile? file = progressPath is null ? null : new ProgressFile(progressPath, messages);
        var progress = new TreeProgress(run, file, messages);
        (study.Observe, study.Foresee) = (progress.Observe, progress.Foresee);
        return progress;
    }

    public void Observe(Instant now, RunEvent happened) => _exports.Observe(now, happened);

    public void Observe(IterationReport report)
    {
        if (report.Iteration <= _iteration)
        {
            return;
        }

        _iteration = report.Iteration;
        _exports.Iterate(report);
        file?.Write(report);
        _report = report;

        // A contest's lines also have its stage and the time left.
        if (run.Options is not StudyOptions { Plan.IsContest: true } && TakeTurn())
        {
            messages.ReportProgress(IterationText.Of(report));
        }
    }

    public void Foresee(RunOutlook outlook)
    {
        TimeLeft? left = _clock.Observe(outlook);
        if (!TakeTurn())
        {
            return;
        }

        if (!_hasShownCost && outlook.Cost is { } cost)
        {
            _hasShownCost = true;
            messages.ReportProgress($"on a cluster, {cost}");
        }

        messages.ReportProgress($"{outlook.Stage}{IterationText.Metrics(_report)}{(left is null ? "" : $"  {left}")}");
    }

    public void End(QueryOutcome outcome)
    {
        TreeSummary? trees = outcome.Result is { } json ? TreeSummary.Of(json) : null;
        _exports.End(outcome.End with { Model = trees?.Model ?? outcome.End.Model }, trees?.Measured);
    }

    public void Dispose()
    {
        _exports.Dispose();
        file?.Dispose();
    }

    private bool TakeTurn()
    {
        bool isDue = Stopwatch.GetElapsedTime(_shownAt) >= Interval;
        _shownAt = isDue ? Stopwatch.GetTimestamp() : _shownAt;
        return isDue;
    }

    private static RunExports BeginExports(ExportedRun run, MessageSink messages)
    {
        var exports = RunExports.Of(run.Options.Export, Environment.GetEnvironmentVariable, messages.ReportExportFailure);
        exports.Begin(run);
        return exports;
    }
}
