namespace FedActors.Node.Sessions;

/// <summary>Logs what a node does: one line for each task, and its connections.</summary>
/// <param name="trainer">Null if the node answers queries.</param>
/// <param name="omitsEnd">
/// Whether the run's end is no news here: the run itself follows its sums, and a concurrent lane logs its own end.
/// </param>
internal sealed class NodeLines(ILogger log, TimedTrainer? trainer, TimeProvider time, bool omitsEnd)
{
    private readonly LinkWords _words = new(time);
    private bool _isEvaluation, _hasLoggedCap;
    private long? _weightMax;
    private string _purpose = "";

    public void LogStart(PeerIdentity node, NodeTask task, IReadOnlyList<string> seeds) => log.Event(
        LogLevel.Information, "started",
        $"node {node.Name} ({node.Client}) of '{node.Federation}': {(task.Processes?.ExamplesMax is null ? "" : "at most ")}"
        + $"{task.Trainer.Examples} examples, {task.Shape.Dimension} parameters; seeds {string.Join(", ", seeds)}",
        ("node", node.Name), ("client", node.Client?.Value),
        ("examples", task.Trainer.Examples), ("parameters", task.Shape.Dimension));

    /// <summary>The link has news; called from one thread at a time.</summary>
    public void Log(LinkEvent happened)
    {
        if (_words.Of(happened) is { } line && !(omitsEnd && line.Event == "run-ended"))
        {
            LogLevel level = line.Weight switch
            {
                LinkLine.Matters.Trouble => LogLevel.Warning,
                LinkLine.Matters.News => LogLevel.Information,
                _ => LogLevel.Debug,
            };
            log.Event(level, line.Event, line.Text, line.Fields);
        }
    }

    /// <summary>A task has ended, or there is something else to tell; called on the client's turn.</summary>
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
            case ClientEffect.Report report: log.Event(LogLevel.Warning, "trouble", report.Message); break;
        }
    }

    private void LogTask(ClientEffect.TaskEnded ended)
    {
        int round = ended.Key.Round.Value;
        string figures = trainer is null ? (_purpose.Length > 0 ? SafeText.Line(_purpose) : "a query")
            : trainer.Last is { } last && last.Round == round
            ? $"{last.Examples} examples, loss {Figures.Loss(last.Loss)}, {Figures.Seconds(last.Took.TotalSeconds)}"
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

        // A bound of 1 means that all sites weigh alike by design, as under differential privacy.
        if (!_hasLoggedCap && _weightMax > 1 && trainer?.Last?.Examples > _weightMax)
        {
            _hasLoggedCap = true;
            log.Event(LogLevel.Warning, "trouble",
                $"under masks this site's {trainer.Last.Examples} examples weigh as {_weightMax}. "
                + "To weigh it by its size, raise aggregation.weight-max in the run's file");
        }

        bool isTrouble = ended.Answer is UpdateAnswer.RefusedInvalid;
        log.Event(isTrouble ? LogLevel.Warning : LogLevel.Information, "task", $"round {round}: {figures}; {outcome}",
            ("round", round), ("attempt", ended.Key.Attempt), ("answer", ended.Answer?.ToString()), ("detail", ended.Detail),
            ("examples", trainer?.Last?.Examples), ("loss", trainer?.Last?.Loss), ("seconds", trainer?.Last?.Took.TotalSeconds));
    }
}
