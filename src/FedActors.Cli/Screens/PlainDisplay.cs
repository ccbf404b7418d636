using Spectre.Console;

namespace FedActors.Cli.Screens;

/// <summary>
/// A progress display for pipes and logs. It prints a line for each round, or for evenly spaced rounds in a long run.
/// </summary>
internal sealed class PlainDisplay
{
    /// <summary>The approximate limits on the number of lines printed for rounds, failed attempts and stragglers.</summary>
    public const int LinesMax = 60, FailureLinesMax = 20, StragglerLinesMax = 10;

    private readonly IAnsiConsole _console;
    private readonly TrainingJob _job;
    private readonly RunLog _log;
    private readonly int _stride;
    private readonly StragglerWatch _stragglers;
    private int _stragglerLines;
    private bool _saidWaiting;
    private bool _saidTrouble;
    private (RoundNumber Round, string Reason) _saidFailure;

    public PlainDisplay(IAnsiConsole console, TrainingJob job, RunLog log)
    {
        (_console, _job, _log) = (console, job, log);
        _stride = (job.Rounds + LinesMax - 1) / LinesMax;
        _stragglers = new StragglerWatch(log.Sites.Fleet);
        log.Changed = OnEvent;
        log.Noted = Write;
    }

    private bool EndsItself => _job.Options.Run.Automatic is { ChoosesEnd: true };

    public TResult Show<TResult>(Func<TResult> work)
    {
        string plan = _job.Options.Run.IsEvaluation ? "evaluation only" : $"{(EndsItself ? "up to " : "")}{_job.Rounds} rounds";
        Write($"{_job.Name}: {plan}{(_job.CommittedBefore > 0 ? $", {_job.CommittedBefore} of them already completed" : "")}. "
            + $"{_job.Description}");
        return work();
    }

    private void OnEvent(RunEvent happened)
    {
        switch (happened)
        {
            case RunEvent.RoundCommitted: OnCommitted(_log.Rows[^1]); break;
            case RunEvent.RoundFailed failed when _log.Failures.Count <= FailureLinesMax && (failed.Round, failed.Reason) != _saidFailure:
                _saidFailure = (failed.Round, failed.Reason);
                Write($"round {failed.Round.Value}, attempt {failed.Attempt} failed: {failed.Reason}");
                break;
            case RunEvent.JournalTrouble trouble when !_saidTrouble:
                _saidTrouble = true;
                Write($"round {trouble.Round.Value}: the store rejected the commit: {trouble.Reason} Retrying.");
                break;
            case RunEvent.WaitingForMembers waiting when !_saidWaiting:
                _saidWaiting = true;
                Write($"waiting for sites: {waiting.Members} of {waiting.Needed} can take part");
                break;
        }

        WriteStragglers(happened);
    }

    private void WriteStragglers(RunEvent happened)
    {
        bool isSampleSecret = _job.Options.Run.Privacy?.Mechanism == PrivacyMechanism.Central;
        if (_log.NameSite is not { } nameOf || isSampleSecret || _stragglerLines >= StragglerLinesMax)
        {
            return;
        }

        foreach (StragglerNews news in _stragglers.Follow(happened))
        {
            _stragglerLines++;
            Write(news.Describe(nameOf));
        }
    }

    private void OnCommitted(ReportedRound row)
    {
        if (IsShown(row.Round))
        {
            WriteRow(row);
        }

        if (row.Return is { } returned)
        {
            Write($"round {row.Round}: {returned.Describe()}");
        }

        if (row.Problem is { } problem && _log.ShownProblems.Count < FailureLinesMax && _log.ShownProblems.Add(problem))
        {
            Write($"warning in round {row.Round}: {problem}");
        }
    }

    private bool IsShown(int round) => !_job.Options.Run.IsEvaluation && (round == 1 || round == _job.Rounds || round % _stride == 0);

    private void WriteRow(ReportedRound row)
    {
        int width = $"{_job.Rounds}".Length;
        string time = _job.IsVirtualTime ? $"  virtual {Figures.Seconds(row.ClosedSeconds)}" : "";
        string left = RunProgress.Remaining(row.Round, _job.CommittedBefore, _job.Rounds, row.WallSeconds) is { } rest
            && row.Round < _job.Rounds && !EndsItself ? $"  ETA {Figures.Seconds(rest)}" : "";
        Write($"round {$"{row.Round}".PadLeft(width)} of {_job.Rounds}  {Figures.Quality(row.Accuracy, row.Loss)}" +
            (row.ValidationLoss is { } validated ? $"  validation loss {Figures.Loss(validated)}" : "") +
            (row.HasFittedLayer ? "  last layer fitted" : "") +
            (row.Named is null ? "" : $"  {MetricText.Named(row.NamedMetrics, "  ")}") +
            $"  counted {row.Updates.Fraction}{SiteEvents.Count(row.Stragglers, row.Silent, row.Dropouts)}" +
            $"  members {row.Members}{(row.Epsilon is { } epsilon ? $"  epsilon {Figures.Epsilon(epsilon)}" : "")}" +
            $"{time}  real {Figures.Seconds(row.WallSeconds)}{left}");
    }

    // Writes directly to the stream, without markup or wrapping.
    private void Write(string line) => _console.Profile.Out.Writer.WriteLine(Screen.Printable(line));
}
