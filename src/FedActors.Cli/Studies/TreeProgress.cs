using System.Diagnostics;
using FedActors.Computations.InProcess;

namespace FedActors.Cli.Studies;

/// <summary>
/// Reports the progress of boosted trees trained in this process to the screen, the progress file and the exporters.
/// </summary>
internal sealed class TreeProgress(ExportedRun run, ProgressFile? file, Action<string> say) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly RunExports _exports = Begin(run);
    private long _shownAt = Stopwatch.GetTimestamp();
    private int _iteration;

    /// <summary>Starts reporting a study's progress. Returns null if the study does not train trees.</summary>
    /// <param name="say">Receives progress messages, at most one every few seconds.</param>
    public static TreeProgress? Follow(LocalStudy study, ExportedRun run, string? progressPath, Action<string> say)
    {
        TreeProgress? progress = run.Options.Study!.TrainsTrees
            ? new(run, progressPath is null ? null : new ProgressFile(progressPath), say) : null;
        study.Observe = progress is null ? null : progress.Observe;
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
        if (Stopwatch.GetElapsedTime(_shownAt) >= Interval)
        {
            _shownAt = Stopwatch.GetTimestamp();
            say(IterationText.Of(report));
        }
    }

    public void End(QueryOutcome outcome) => _exports.End(outcome.End, outcome.Result is { } json ? TreeSummary.Of(json) : null);

    public void Dispose()
    {
        _exports.Dispose();
        file?.Dispose();
    }

    private static RunExports Begin(ExportedRun run)
    {
        var exports = RunExports.Of(run.Options.Export, Environment.GetEnvironmentVariable, failure => ErrorLine.Warn([failure]));
        exports.Begin(run);
        return exports;
    }
}
