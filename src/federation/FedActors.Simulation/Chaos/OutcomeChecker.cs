namespace FedActors.Simulation.Chaos;

/// <summary>
/// Judges the model that an automatic run exports, on fresh rows. It must be nearer to a pooled fit than to a
/// constant, and must find the class that only one site holds. The run's own losses are not consulted.
/// </summary>
internal sealed class OutcomeChecker : WorldChecker
{
    // The run chooses its model on about 80 validation rows, so the margins allow for a poor choice by chance.
    private const double RecallMargin = 0.35, RecallMin = 0.5;

    // A site that has been counted in this many rounds has had the time to teach its class.
    private const int TeachingRounds = 30;
    private const int ScoreEvery = 4;

    private readonly UnlikeSites _data;
    private readonly ExampleSet _fresh;
    private readonly SortedDictionary<int, FreshScore> _scores = [];
    private readonly Action<Violation> _report;
    private (double Loss, ModelVector? Model) _best = (double.PositiveInfinity, null);

    public OutcomeChecker(SimulatedRun run, UnlikeSites data, Action<Violation> report)
        : base(run, report)
    {
        (_data, _fresh, _report) = (data, data.DrawFreshRows(), report);
        run.Observed += (_, _, happened) =>
        {
            if (happened is RunEvent.RoundCommitted { Record: var record } && record.Round.Value % ScoreEvery == 0
                && run.Models.Find(record.NextModel) is { } model)
            {
                Score(record.Round.Value, model);
            }
        };
    }

    public override void Finish()
    {
        if (Run.End is not { } end)
        {
            return;
        }

        IReadOnlyList<RoundRecord> records = Run.Journal.ReadDisk();
        ModelVector? model = records is [.., var last] ? Run.Models.Find(last.Best?.Model ?? last.NextModel) : null;
        bool isComplete = end.Reason is RunEndReason.NoImprovement or RunEndReason.RoundsDone;
        if (!Require(
            "run-has-model", model is not null && (isComplete || end.Reason == RunEndReason.UnmaskingsSpent),
            $"the run ended as {end.Reason} after {records.Count} rounds, although a quorum remained: {end.Detail}"))
        {
            return;
        }

        var exported = FreshScore.Measure(model!, _fresh);
        int round = records[^1].Best?.Round.Value ?? records.Count;
        if (_data.Holder is { } holder)
        {
            RequireClass(holder, records, exported, round);
        }

        RequireLoss(model!, records, round);
    }

    private void Score(int round, ModelVector model)
    {
        FreshScore score = _scores[round] = FreshScore.Measure(model, _fresh);
        if (score.Loss < _best.Loss)
        {
            _best = (score.Loss, model.Copy());
        }
    }

    private void RequireLoss(ModelVector exported, IReadOnlyList<RoundRecord> records, int round)
    {
        // A run can end before a late site joins, and cannot learn that site's rows.
        int[] counted = [.. records.SelectMany(record => record.Accepted).Select(each => each.Client.Value).Distinct().Order()];
        var fits = new ReferenceFits(_data, counted);
        if (fits.FindViolation(exported, _best.Model ?? exported) is { } found)
        {
            _report(found with { Detail = $"round {round} of {records.Count}: {found.Detail}" });
        }
    }

    private void RequireClass(int holder, IReadOnlyList<RoundRecord> records, FreshScore exported, int round)
    {
        int[] taught = [.. records.Where(record => record.Accepted.Any(update => update.Client.Value == holder))
            .Select(record => record.Round.Value)];

        // Recall swings in the first rounds, so only what two scored models in a row have found counts as learnt.
        double learnt = _scores.Where(score => score.Key <= taught.LastOrDefault()).Select(score => score.Value.Recall)
            .Prepend(0).TakeLast(2).Min();
        string found = $"the exported model of round {round} finds {exported.Recall:P0} of the class of site {holder}";
        Require(
            "taught-stays-learnt", exported.Recall >= learnt - RecallMargin,
            $"{found}; the run found {Math.Round(100 * learnt)} % until that site's last round, {taught[^1]}");
        Require(
            "every-class-is-learnt", taught.Length < TeachingRounds || exported.Recall >= RecallMin,
            $"{found}, which was counted in {taught.Length} rounds");
    }
}
