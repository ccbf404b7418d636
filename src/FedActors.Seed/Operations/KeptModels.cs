namespace FedActors.Seed.Operations;

/// <summary>
/// Describes which committed models the store still has. The text is used in the response to a request for a deleted model.
/// </summary>
internal static class KeptModels
{
    // The number of most recent rounds to check.
    private const int RoundsMax = 1000;

    public static Problem? Missing(RegisteredRun run, int round, Sha256Digest model, IRoundJournal journal,
        Func<Sha256Digest, bool> isKept)
    {
        if (isKept(model))
        {
            return null;
        }

        int last = journal.Last(run.RunId)?.Round.Value ?? 0;
        List<int> kept = [.. isKept(run.InitialModel) ? [0] : (int[])[],
            .. journal.Read(run.RunId, Math.Max(1, last - RoundsMax + 1), RoundsMax)
            .Where(record => isKept(record.NextModel)).Select(record => record.Round.Value)];
        string which = kept.Count == 0 ? "the store contains no models from this run"
            : $"the store has the models of rounds {Figures.Ranges(kept)}";
        return new Problem(410, Reasons.ModelNotKept,
            $"The model of round {round} of run {run.RunId} is no longer in the store; {which}. seed-node.models-kept sets how "
            + "many recent models are kept.", Retryable: false);
    }
}
