namespace FedActors.Seed.Tabular.Results;

/// <summary>Describes the columns on which a run's sites have agreed.</summary>
internal sealed class ColumnResults(RunCatalog runs)
{
    /// <summary>Returns a run's schema and model section, or null if there is no such run or it has no schema.</summary>
    public JsonDocument? FindSchema(string run)
    {
        if (runs.Find(run) is not { } known
            || StoredColumns.SchemaOf(known, StoredChecks.Load(runs.Store, run).HasGroups) is not { Model: not null } begun)
        {
            return null;
        }

        IReadOnlyList<AddedWord>? added = StoredEnds.LastOf(runs.Store, run)?.Added;
        begun = begun with { Table = StoredTables.LoadAgreed(runs.Store, run) };
        return JsonSerializer.SerializeToDocument(
            begun with { Schema = begun.Schema?.Append(added), Added = added }, AgreementJson.Default.RunColumns);
    }

    /// <summary>Returns the column statistics over all of a run's sites, or null if none were computed.</summary>
    public JsonDocument? FindStatistics(string run) => StoredColumns.StatisticsOf(run, runs.Store) is { } found
        ? JsonSerializer.SerializeToDocument(found, AgreementJson.Default.FederationStatistics) : null;
}
