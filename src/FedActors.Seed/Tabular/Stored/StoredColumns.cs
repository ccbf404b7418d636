namespace FedActors.Seed.Tabular.Stored;

internal static class StoredColumns
{
    /// <summary>Returns the schema that a run began with, whether configured or agreed.</summary>
    public static RunColumns SchemaOf(RegisteredRun run, bool? hasGroups = null) =>
        OptionsOf(run) is { } options && RunCard.Describe(options) is var card
            ? new(card.Schema, ModelTerms.Of(options.Model) with { Loss = card.Architecture?.Loss })
            {
                Code = card.Code, Settings = card.Settings, Privacy = card.Privacy,
                Split = options.Data.IsTable || card.Schema is { Picture: null }
                    ? RunSplit.ForRounds(options, hasGroups).Recorded?.Settings
                    : null,
            }
            : new(null, null);

    /// <summary>Returns the options with the words that the agreed schema has gained during training.</summary>
    public static FederationOptions Grow(FederationOptions run, IReadOnlyList<AddedWord>? added) =>
        added is null ? run : run with { Data = run.Data with { AgreedSchema = run.Data.AgreedSchema!.Append(added) } };

    /// <summary>
    /// Returns the column statistics that may be published, taking into account the statistics of earlier runs. Null if the
    /// columns were not summed.
    /// </summary>
    public static FederationStatistics? StatisticsOf(string run, FederationStore store)
    {
        List<FederationStatistics> published = [];
        foreach (string earlier in SubRuns.OfColumns(store).Reverse().Select(sums => sums.Record!.Parent!).Distinct()
            .TakeWhile(name => name != run))
        {
            if (TotalsOf(earlier, store) is { } totals)
            {
                published.Add(totals.Beside(published));
            }
        }

        return TotalsOf(run, store)?.Beside(published);
    }

    private static FederationStatistics? TotalsOf(string run, FederationStore store)
    {
        foreach (RegisteredRun sums in SubRuns.Of(store, run, RunKind.ColumnSums))
        {
            if (OptionsOf(sums) is { Data.AgreedSchema: { } draft } options && RecordOf(store, sums.RunId, 1) is { } first
                && (SumsOf(store, sums) ?? SumsBefore(options, first.NextModel, store)) is { } vector)
            {
                return FederationStatistics.Of(new ColumnLayout(new SchemaDraft(draft, options.Run.ExamplesMax)), vector.Values, options.CellMin) with { Sites = SitesOf(store, sums.RunId) };
            }
        }

        return null;
    }

    /// <summary>Returns the smallest number of sites that contributed to any round of a column-sum run.</summary>
    public static int SitesOf(FederationStore store, string sums) =>
        Enumerable.Range(1, ColumnLayout.Rounds).Select(round => RecordOf(store, sums, round)).OfType<RoundRecord>().Select(record => record.Accepted.Count).DefaultIfEmpty(0).Min();

    public static bool IsRepeated(FederationOptions sums, FederationStore store) => Alike(sums, store, _ => true).Any();

    /// <summary>
    /// Returns the column totals of an earlier run whose first round gave the same sums, which shows that the tables are
    /// unchanged. The totals must be reused because sites help to unmask at most two sums that start from the same model.
    /// </summary>
    public static ModelVector? SumsBefore(FederationOptions sums, Sha256Digest first, FederationStore store) =>
        Alike(sums, store,
            entry => entry.Committed == ColumnLayout.Rounds && RecordOf(store, entry.Run.RunId, 1)?.NextModel == first)
            .Select(run => SumsOf(store, run)).FirstOrDefault(vector => vector is not null);

    private static IEnumerable<RegisteredRun> Alike(
        FederationOptions sums, FederationStore store, Func<RunEntry, bool> isCandidate)
    {
        string wanted = TextOf(sums.Data.AgreedSchema!);
        return SubRuns.OfColumns(store).Where(isCandidate).Select(entry => entry.Run).Where(run => run.RunId != sums.Name
            && OptionsOf(run) is { Data.AgreedSchema: { } draft } options && options.Run.ExamplesMax == sums.Run.ExamplesMax
            && TextOf(draft) == wanted);
    }

    private static string TextOf(Schema schema) => JsonSerializer.Serialize(schema, AgreementJson.Default.Schema);

    private static ModelVector? SumsOf(FederationStore store, RegisteredRun sums) => RecordOf(store, sums.RunId, ColumnLayout.Rounds) is { } last ? Read(store, last.NextModel) : null;

    // Reading needs no lease.
    private static RoundRecord? RecordOf(FederationStore store, string run, int round) =>
        store.OpenJournal(new SeedIncarnation("reader", Guid.Empty)).Read(run, round, 1) is [{ } record] && record.Round.Value == round ? record : null;

    public static ModelVector? Read(FederationStore store, Sha256Digest model)
    {
        if (store.Blobs.Find(model) is not { } path)
        {
            return null;
        }

        using FileStream file = DurableFile.OpenRead(path);
        return SafetensorsReader.ReadModel(file, path);
    }

    public static FederationOptions? OptionsOf(RegisteredRun run) => TabularSettings.Reader.FindStored(run);
}

/// <summary>Reads the stored scores of a run's exported model that were summed with secure aggregation.</summary>
internal static class StoredScores
{
    /// <summary>Returns the scores that the sites summed, or null if there are none.</summary>
    /// <param name="round">The run's last committed round. Scores of an earlier round belong to a different model.</param>
    public static PublishedScores? Of(
        string run, int round, FederationStore store, IReadOnlyList<string>? classNames = null)
    {
        foreach (RegisteredRun scores in SubRuns.Of(store, run, RunKind.Scores, round))
        {
            if (store.LastEntry(scores.RunId) is { } last && StoredColumns.Read(store, last.Open(store.Name).NextModel) is { } vector)
            {
                return ScoreDigits.Read(vector.Values) is { } summed && StoredColumns.OptionsOf(scores) is { } options
                    ? PublishedScores.Of(summed, options.CellMin, classNames) : null;
            }
        }

        return null;
    }

    /// <summary>
    /// Returns the summed metrics that the sites' scripts reported for the exported model, or null if there are none.
    /// </summary>
    /// <param name="last">The run's last record.</param>
    public static PooledMetrics? NamedOf(RoundRecord last, FederationStore store) =>
        SubRuns.Of(store, last.RunId, RunKind.Scores, last.Round.Value)
        .Select(scores => PooledMetrics.Of(1, store.LastEntry(scores.RunId)?.Open(store.Name).Metrics))
        .FirstOrDefault(found => found is not null) is { } named ? named with { Round = (last.Best?.Round ?? last.Round).Value } : null;
}
