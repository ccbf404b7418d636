using Spectre.Console;
using Spectre.Console.Rendering;

namespace FedActors.Cli.Screens;

/// <summary>A progress display that is redrawn in place while the run executes on another thread.</summary>
internal sealed class LiveDisplay
{
    private const int BarColumns = 40;
    private const string Blocks = "▁▂▃▄▅▆▇█";
    private static readonly TimeSpan Copy = TimeSpan.FromMilliseconds(60);

    private readonly IAnsiConsole _console;
    private readonly TrainingJob _job;
    private readonly RunLog _log;
    private readonly TimeProvider _clock;
    private readonly long _began;
    private RunProgress _progress;
    private long _copied;
    private volatile string _note = "";

    public LiveDisplay(IAnsiConsole console, TrainingJob job, RunLog log, TimeProvider clock)
    {
        (_console, _job, _log, _clock) = (console, job, log, clock);
        _began = clock.GetTimestamp();
        _progress = RunProgress.Of(log);
        log.Changed = OnEvent;
        log.Noted = note => _note = note;
    }

    public TResult Show<TResult>(Func<TResult> work) => Screen.DrawWhile(work, _console, Draw);

    // Runs on the aggregator's thread, so it must be fast. Copies the progress at most once every 60 ms.
    private void OnEvent(RunEvent happened)
    {
        switch (happened)
        {
            case RunEvent.RoundCommitted:
                _note = _log.Rows[^1].Problem ?? "";
                break;
            case RunEvent.RoundFailed failed: _note = $"round {failed.Round.Value}, attempt {failed.Attempt} failed: {failed.Reason}"; break;
            case RunEvent.JournalTrouble trouble: _note = $"round {trouble.Round.Value}: the store rejected the commit: "
                + $"{trouble.Reason} Retrying."; break;
            case RunEvent.WaitingForMembers waiting: _note = $"waiting for sites: {waiting.Members} of {waiting.Needed} can take part"; break;
        }

        if (_clock.GetElapsedTime(_copied) >= Copy)
        {
            _copied = _clock.GetTimestamp();
            Volatile.Write(ref _progress, RunProgress.Of(_log));
        }
    }

    internal Rows Draw()
    {
        RunProgress now = Volatile.Read(ref _progress);
        int committed = Math.Max(now.Committed, _job.CommittedBefore);
        double wall = _clock.GetElapsedTime(_began).TotalSeconds;
        int filled = (int)((long)BarColumns * committed / Math.Max(1, _job.Rounds));
        string attempt = now.Attempt > 1 ? $", attempt {now.Attempt}" : "";
        string left = RunProgress.Remaining(committed, _job.CommittedBefore, _job.Rounds, wall) is { } rest ? Figures.Seconds(rest) : "-";
        string virtualTime = _job.IsVirtualTime ? $"virtual [bold]{Figures.Seconds(now.Seconds)}[/]   " : "";
        List<IRenderable> lines =
        [
            new Markup($"[bold]{Markup.Escape(Screen.Printable(_job.Name))}[/]  round [bold]{now.Round}[/] of {_job.Rounds}{attempt}"),
            new Markup($"[green]{new string('━', filled)}[/][grey]{new string('─', BarColumns - filled)}[/] {100L * committed / Math.Max(1, _job.Rounds)} %"),
            new Markup($"accuracy [bold]{Figures.Percent(now.Last?.Accuracy)}[/]   loss [bold]{Figures.Loss(now.Last?.Loss)}[/]   [blue]{Curve(now.Curve)}[/]"),
            new Markup($"sites {now.Members}   updates {now.Counted}/{now.Wanted}   stragglers [yellow]{now.Stragglers}[/]   dropouts [red]{now.Dropouts}[/]   failed attempts {now.Failed}"),
            new Markup($"{virtualTime}real [bold]{Figures.Seconds(wall)}[/]   ETA {left}   [grey]Ctrl-C stops[/]"),
        ];
        if (now.Last?.ValidationLoss is { } validated)
        {
            lines.Insert(3, new Text($"validation loss {Figures.Loss(validated)}"));
        }

        if (now.Last?.NamedMetrics is { } named)
        {
            lines.Insert(3, new Text(Screen.Printable(MetricText.Named(named, "   "))));
        }

        if (_note is { Length: > 0 } note)
        {
            lines.Add(new Markup($"[yellow]{Markup.Escape(Screen.Printable(note))}[/]"));
        }

        return new Rows(lines);
    }

    /// <summary>Draws the values as a sparkline.</summary>
    internal static string Curve(IReadOnlyList<double> values)
    {
        double[] finite = [.. values.Where(double.IsFinite)];
        if (finite.Length < 2)
        {
            return "";
        }

        (double low, double high) = (finite.Min(), finite.Max());
        return string.Concat(finite.Select(value => high > low ? Blocks[(int)((value - low) / (high - low) * (Blocks.Length - 1))] : Blocks[0]));
    }
}

/// <summary>A snapshot of a run's progress that another thread can draw.</summary>
/// <param name="Curve">The accuracy at evenly spaced rounds.</param>
internal sealed record RunProgress(
    int Round, int Attempt, int Committed, int Counted, int Wanted, int Members, long Stragglers, long Dropouts, long Failed, double Seconds, ReportedRound? Last, IReadOnlyList<double> Curve)
{
    private const int CurveMax = 48;

    /// <summary>Takes a snapshot of the log. Must be called on the thread that writes the log.</summary>
    public static RunProgress Of(RunLog log)
    {
        ReportedRound? last = log.Rows.Count == 0 ? null : log.Rows[^1];
        RoundPlan? open = log.OpenRound;
        return new RunProgress(
            open?.Round.Value ?? last?.Round ?? 0, open?.Attempt ?? 1, last?.Round ?? 0, log.OpenCounted, open?.UploadsWanted ?? log.OpenCounted, log.Members,
            log.Rows.Sum(row => (long)row.Stragglers), log.Rows.Sum(row => (long)row.Dropouts),
            log.Failures.Count, log.Seconds, last, [.. Figures.Spread(log.Rows.Count, CurveMax).Select(i => log.Rows[i].Accuracy ?? double.NaN)]);
    }

    /// <summary>
    /// Estimates the remaining wall-clock seconds from the average round duration. Returns null until this process has
    /// committed a round.
    /// </summary>
    public static double? Remaining(int committed, int before, int rounds, double wallSeconds) =>
        committed <= before ? null : wallSeconds / (committed - before) * (rounds - committed);
}
