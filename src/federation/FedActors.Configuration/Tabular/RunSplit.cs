namespace FedActors.Configuration.Tabular;

/// <summary>Compares a run's test rows with those of the model that it continues or scores.</summary>
/// <param name="Earlier">The record of the model in <c>model.from</c>; null if there is nothing to compare.</param>
internal sealed record RunSplit(SplitRecord Own, SplitRecord? Earlier)
{
    /// <summary>What the run's model records; null if it may have learnt from any row.</summary>
    public SplitRecord? Recorded => Own == SplitRecord.Unknown || Differs ? null : Own;

    /// <summary>
    /// Whether the latest people are held out. One who returns then brings earlier training rows into the test.
    /// </summary>
    private bool MovesPeople { get; init; }

    private bool Differs => Earlier is not null && (!Earlier.Matches(Own) || MovesPeople);

    /// <param name="hasGroups">Null if the sites have not said so.</param>
    public static RunSplit ForRounds(FederationOptions run, bool? hasGroups)
    {
        // A site splits its table with its own random seed, which is the same for all runs.
        ulong seed = run.Data.IsTable ? run.Seed : FederationOptions.SeedDefault;
        return Compare(run, SplitRecord.Describe(run.Data, run.Data.Split, seed), hasGroups);
    }

    public static RunSplit ForStudy(StudyOptions run, Study study)
    {
        // The earlier split of studies depends on the chosen columns, so no settings describe it.
        bool isRepeatable = study.SharesHoldOut || run.Data.TimeColumn is not null;
        SplitRecord own = isRepeatable ? SplitRecord.Describe(run.Data, SplitKind.Shared, run.Seed) : SplitRecord.Unknown;
        return Compare(run, own, study.HasGroups);
    }

    public static RunSplit ForPeople(StudyOptions run, bool hasGroups)
    {
        var own = new SplitRecord($"person-privacy.epsilon, data.test-share = {run.Data.TestShare}, seed = {run.Seed}");
        return Compare(run, run.Data.TestShare == 0 ? SplitRecord.Unknown : own.NoteGroups(hasGroups), hasGroups);
    }

    /// <summary>Notes the split of the model in <c>model.from</c>, because a store keeps that model without its card.</summary>
    public static T NoteEarlier<T>(T run)
        where T : FederationOptions
    {
        if (run.Model.From is not { IsStored: false } from)
        {
            return run;
        }

        var card = ModelCard.Read(from.Open().Notes, from.Path);

        // Weights from another program, and an initial model, have seen none of the sites' rows.
        bool isTrainedOnTables = run is StudyOptions || card is { Schema: { Picture: null }, Round: not 0 };
        string? split = isTrainedOnTables ? (card.Split ?? SplitRecord.Unknown).Settings : null;
        return run with { Model = run.Model with { FromSplit = split } };
    }

    /// <summary>A run in one process has no node that remembers the sides of rows, so it says what it relies on.</summary>
    public static string[] DescribeAssumption(FederationOptions run, bool hasGroups)
    {
        if (hasGroups || run is not { Model.FromSplit: not null, Data: { TestShare: > 0, TimeColumn: null } })
        {
            return [];
        }

        return
        [
            "note: a file's test rows are chosen by position. If rows were sorted, inserted or deleted since the run of "
            + "model.from, that model knows some of them. Appending rows, or data.csv.group in both runs, avoids that",
        ];
    }

    public Finding[] FindSeenRows()
    {
        if (Earlier is null || !Differs)
        {
            return [];
        }

        bool canBeRepeated = Earlier != SplitRecord.Unknown && Earlier != SplitRecord.Refitted && !Earlier.Matches(Own);
        return [new Finding.SeenRows(canBeRepeated ? Earlier.Settings : null)];
    }

    private static RunSplit Compare(FederationOptions run, SplitRecord own, bool? hasGroups)
    {
        SplitRecord? earlier = run is { Model.FromSplit: { } settings, Data.TestShare: > 0 } ? new(settings) : null;
        return new(own.NoteGroups(hasGroups), earlier) { MovesPeople = hasGroups == true && run.Data.TimeColumn is not null };
    }
}
