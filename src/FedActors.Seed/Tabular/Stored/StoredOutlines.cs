namespace FedActors.Seed.Tabular.Stored;

/// <summary>Keeps what a successor must know of the columns of a run that has trained a model.</summary>
internal static class StoredOutlines
{
    private const string Kind = "site-outlines";

    /// <summary>Returns null for a run of an earlier release.</summary>
    public static SiteOutline[]? Load(FederationStore store, string run) => store.Documents.Find(Kind, run) is { } json
        ? JsonSerializer.Deserialize(json, OutlineJson.Default.SiteOutlineArray)
        : null;

    public static void Save(FederationStore store, string run, IEnumerable<(string Site, SiteTable Table)> sites)
    {
        SiteOutline[] outlines = [.. InheritedColumns.Unfold(sites).Select(each => SiteOutline.Draw(each.Site, each.Table))];
        store.Documents.TryReplace(
            Kind, run, store.Documents.Find(Kind, run), JsonSerializer.Serialize(outlines, OutlineJson.Default.SiteOutlineArray));
    }

    public static void Delete(FederationStore store, string run) => store.Documents.Delete(Kind, run);

    /// <summary>Returns the columns on which the run's sites have agreed; null if they have described none.</summary>
    public static string[]? ListUsedColumns(FederationStore store, string run)
    {
        if (store.Runs.Find(run) is not { } known)
        {
            return null;
        }

        if (FixedCohort.Find(store, run, known.Configuration)?.Study is { } study)
        {
            string[] names = [.. study.Columns.Select(column => column.Name).Where(name => !StudyNeeds.IsSite(name))];
            return study.Privacy is null ? names : null;
        }

        return StoredColumns.SchemaOf(known).Schema is { Picture: null } schema
            ? [.. schema.Columns.Select(column => column.Name)]
            : null;
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(SiteOutline[]))]
internal sealed partial class OutlineJson : JsonSerializerContext;
