namespace FedActors.Seed.Operations;

/// <summary>Looks up a run's committed models for download.</summary>
internal sealed class RunModels(RunCatalog runs)
{
    /// <inheritdoc cref="ISeedView.Model"/>
    public ModelPlace? Model(string run, int? round, ClientId? site, out Problem? problem)
    {
        if (ModelOf(run, round, out problem) is not { } place)
        {
            return null;
        }

        return place with
        {
            LastCounted = site is { } client ? ParticipationBook.LastCountedOf(runs.Journal(), run, client).Value : null,
            Partial = runs.RecordOf(run) is { } record ? RunLife.NamePartialCause(record, place.LastRound ?? place.Round) : null,
            NeedsSiteStatistics = round is null ? StatisticsPlanner.NeedsOwn(runs.Journal().Last(run)) : null,
        };
    }

    private ModelPlace? ModelOf(string run, int? round, out Problem? problem)
    {
        if ((problem = runs.Deleted(run)) is not null || runs.Find(run) is not { } known)
        {
            return null;
        }

        if (runs.RecordOf(run) is { Parent: not null, Kind: not RunKind.Fold })
        {
            problem = new Problem(
                409, Reasons.BadSettings,
                $"Run {run} has no model to fetch: it holds raw totals, which may include counts below the disclosure "
                + "threshold. `fedactors data statistics` and `fedactors sites` show the values that may be disclosed.",
                Retryable: false);
            return null;
        }

        if (runs.FindOptions(known) is { Kind.TrainsInRounds: false })
        {
            problem = new Problem(409, Reasons.NoResult,
                $"The rounds of run {run} produce no models. `fedactors results --to DIR` writes what it has fitted.",
                Retryable: false);
            return null;
        }

        if (!known.HasBegun)
        {
            problem = new Problem(
                404, Reasons.NotFound, $"Run {run} has no model, because its training has not begun.", Retryable: false);
            return null;
        }

        IRoundJournal journal = runs.Journal();
        RoundRecord? last = round is null ? journal.Last(run) : null;
        if (last?.Best is { } best)
        {
            bool isPooled = best.Metric is not null || journal.Read(run, best.Round.Value + 1, 1) is [var next]
                && next.Metrics.Named.ValueOf(best.Goal.Name) == best.Value;
            problem = KeptModels.Missing(known, best.Round.Value, best.Model, journal, runs.Store.HasBlob);
            return new ModelPlace(run, best.Round.Value, best.Model.ToString(), $"{WirePaths.Blobs}{best.Model}", best.Goal.Name,
                best.Value, last.Round.Value, last.Metrics.EvaluatedLoss is null && !isPooled)
            {
                Whole = known.WholeModel?.ToString(), IsPooled = isPooled ? true : null,
            };
        }

        RoundRecord? record = round switch
        {
            null => last,
            0 => null,
            { } asked => journal.Read(run, asked, 1) is [var found] && found.Round.Value == asked ? found : null,
        };
        if (record is null && round is > 0)
        {
            int committed = journal.Last(run)?.Round.Value ?? 0;
            problem = new Problem(404, Reasons.NotFound,
                $"Run {run} has no committed round {round}; its last one is {committed}.", Retryable: false);
            return null;
        }

        Sha256Digest digest = record?.NextModel ?? known.InitialModel;
        int number = record?.Round.Value ?? 0;
        problem = KeptModels.Missing(known, number, digest, journal, runs.Store.HasBlob);
        return new ModelPlace(run, number, digest.ToString(), $"{WirePaths.Blobs}{digest}")
        {
            Whole = known.WholeModel?.ToString(),
        };
    }
}
