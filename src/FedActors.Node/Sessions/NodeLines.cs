namespace FedActors.Node.Sessions;

/// <summary>Logs a node's activity: one line per task, and connection changes.</summary>
/// <param name="trainer">Null if the node answers queries.</param>
internal sealed class NodeLines(IRunHost run, SessionPlan plan, TimedTrainer? trainer, TimeProvider time)
{
    private static readonly TimeSpan ManyRoundsInterval = TimeSpan.FromSeconds(5);

    private readonly ILogger _log = run.Log;
    private readonly LinkWords _words = new(time);
    private bool _isEvaluation, _hasLoggedCap;
    private long? _weightMax;
    private string _purpose = "";
    private long? _loggedAt;

    /// <summary>A preparatory step does not end its run, and the end of a concurrent run is logged elsewhere.</summary>
    private bool OmitsEnd => plan.Work is SessionWork.Sum || plan.IsAuxiliary || !run.Lane.IsQueue;

    public void LogStart(PeerIdentity node)
    {
        foreach (string line in plan.Task?.DataLines ?? [])
        {
            _log.Event(LogLevel.Information, "data", line);
        }

        if (plan is not { Trains: true, Task: { } task })
        {
            return;
        }

        string bound = task.Processes?.ExamplesMax is null ? "" : "at most ";
        _log.Event(LogLevel.Information, "started",
            $"node {node.Name} (site {node.Client?.Value}) of '{node.Federation}': "
            + $"{bound}{task.Trainer.Examples} examples, {task.Shape.Dimension} "
            + $"parameters; seed nodes {string.Join(", ", plan.Options.Seeds)}",
            ("node", node.Name), ("client", node.Client?.Value),
            ("examples", task.Trainer.Examples), ("parameters", task.Shape.Dimension));
    }

    /// <summary>Logs a link event. Calls must not overlap.</summary>
    public void Log(LinkEvent happened)
    {
        if (_words.Of(happened) is { } line && !(OmitsEnd && line.Event == "run-ended"))
        {
            LogLevel level = line.Weight switch
            {
                LinkLine.Matters.Trouble => LogLevel.Warning,
                LinkLine.Matters.News => LogLevel.Information,
                _ => LogLevel.Debug,
            };
            _log.Event(level, line.Event, line.Text, line.Fields);
        }
    }

    /// <summary>Logs finished tasks and reported problems. Called on the client actor's thread.</summary>
    public void Log(ClientEffect effect)
    {
        switch (effect)
        {
            case ClientEffect.Train train:
                (_isEvaluation, _weightMax) =
                    (EvaluationOnly.IsAskedBy(train.Task.Local), train.Asked?.Masked?.Setting.Encoding.WeightMax);
                _purpose = train.Asked?.Query?.Purpose ?? "";
                break;
            case ClientEffect.TaskEnded ended: LogTask(ended); break;
            case ClientEffect.Report report: _log.Event(LogLevel.Warning, "trouble", report.Message); break;
        }
    }

    private void LogTask(ClientEffect.TaskEnded ended)
    {
        int round = ended.Key.Round.Value;
        string figures = trainer is null ? (_purpose.Length > 0 ? SafeText.Line(_purpose) : "a query")
            : trainer.Last is { } last && last.Round == round
            ? (last.ShortenedTo is { } steps ? $"shortened to {Figures.Count(steps, "step")}" : $"{last.Examples} examples")
                + $", loss {Figures.Loss(last.Loss)}, {Figures.Seconds(last.Took.TotalSeconds)}"
            : _isEvaluation ? "evaluation only, nothing is trained"
            : ended.Answer is UpdateAnswer.Counted or UpdateAnswer.CountedLate ? "trained before" : "not trained";
        string outcome = ended.Answer switch
        {
            UpdateAnswer.Counted => "counted",
            UpdateAnswer.CountedLate => "counted late",
            UpdateAnswer.RefusedLate => $"too late: {ended.Detail}",
            UpdateAnswer.RefusedInvalid => $"refused: {ended.Detail}",
            null => ended.Detail,
            _ => $"not counted: {ended.Detail}",
        };

        // Do not warn if the maximum weight is 1: all sites are then deliberately weighted equally, as with differential
        // privacy.
        if (!_hasLoggedCap && _weightMax > 1 && trainer?.Last?.Examples > _weightMax)
        {
            _hasLoggedCap = true;
            _log.Event(LogLevel.Warning, "trouble",
                $"with secure aggregation, this site's {trainer.Last.Examples} examples get a weight of only {_weightMax}. To "
                + "weight the site by its size, raise aggregation.weight-max in the run file");
        }

        bool isTrouble = ended.Answer is UpdateAnswer.RefusedInvalid;
        bool isRoutine = plan.Work is SessionWork.Queries { AreMany: true } && ended.Answer == UpdateAnswer.Counted
            && _loggedAt is { } at && time.GetElapsedTime(at) < ManyRoundsInterval;
        _loggedAt = isRoutine ? _loggedAt : time.GetTimestamp();
        _log.Event(isTrouble ? LogLevel.Warning : isRoutine ? LogLevel.Debug : LogLevel.Information, "task",
            $"round {round}: {figures}; {outcome}",
            ("round", round), ("attempt", ended.Key.Attempt), ("answer", ended.Answer?.ToString()), ("detail", ended.Detail),
            ("examples", trainer?.Last?.Examples), ("loss", trainer?.Last?.Loss), ("seconds", trainer?.Last?.Took.TotalSeconds));
    }
}
