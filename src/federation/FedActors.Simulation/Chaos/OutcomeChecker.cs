namespace FedActors.Simulation.Chaos;

/// <summary>
/// Judges the model that an automatic run exports, on fresh rows of all sites. It must be about as good as the models that the
/// run has passed through, and must find the class that only one site holds. The run's own losses are not consulted.
/// </summary>
internal sealed class OutcomeChecker : WorldChecker
{
    // The run chooses its model on about 80 validation rows, so the margins allow for a poor choice by chance.
    private const double LossMargin = 0.5, RecallMargin = 0.35, RecallMin = 0.5;

    // A site that has been counted in this many rounds has had the time to teach its class.
    private const int TeachingRounds = 30;
    private const int ScoreEvery = 4;

    private readonly UnlikeSites _data;
    private readonly ExampleSet _fresh;
    private readonly SortedDictionary<int, FreshScore> _scores = [];

    public OutcomeChecker(SimulatedRun run, UnlikeSites data, Action<Violation> report)
        : base(run, report)
    {
        (_data, _fresh) = (data, data.DrawFreshRows());
        run.Observed += (_, _, happened) =>
        {
            if (happened is RunEvent.RoundCommitted { Record: var record } && record.Round.Value % ScoreEvery == 0
                && run.Models.Find(record.NextModel) is { } model)
            {
                _scores[record.Round.Value] = FreshScore.Measure(model, _fresh);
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

        (int bestRound, FreshScore best) = _scores.Append(new(round, exported)).MinBy(score => score.Value.Loss);
        Require(
            "best-model-is-kept", exported.Loss <= best.Loss + LossMargin,
            $"the exported model of round {round} has a loss of {Math.Round(exported.Loss, 3)}, but round {bestRound} had "
            + $"{Math.Round(best.Loss, 3)}");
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
