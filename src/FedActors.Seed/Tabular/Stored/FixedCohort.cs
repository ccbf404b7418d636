namespace FedActors.Seed.Tabular.Stored;

/// <summary>
/// The sites and columns with which a study begins. They are stored before the first query and reused by every later leader.
/// </summary>
/// <param name="Clients">The client number of each of the study's sites, in the same order.</param>
/// <param name="Promised">The minimum number of sites that the run's description guarantees.</param>
internal sealed record FixedCohort(Study Study, IReadOnlyList<int> Clients, int Promised)
{
    /// <summary>The digest of the description that the sites accepted.</summary>
    public string? Description { get; init; }

    /// <summary>The most sites that have only one and the same class. The first round waits for more.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int SitesWithOneClass { get; init; }

    /// <summary>The newcomers that are left out because they have not consented; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? LeftOut { get; init; }

    /// <summary>The sites in the histories that the study's sites have reported; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Remembered { get; init; }

    /// <summary>The permissions required from each site.</summary>
    public SitePermissions Permissions { get; init; }

    /// <summary>
    /// A region's description of these sites for the parent run, which merges the columns. Null outside a region.
    /// </summary>
    public SiteTable? Table { get; init; }

    /// <summary>Returns the stored cohort, or null if it is not fixed yet.</summary>
    public static FixedCohort? Find(FederationStore store, string run, Sha256Digest configuration) =>
        store.Cohorts.Find(run, configuration) is { } text ? Read(text) : null;

    /// <summary>Stores the cohort, unless an earlier leader has already stored one, and returns the stored cohort.</summary>
    public FixedCohort Fix(FederationStore store, FederationOptions run) =>
        Read(store.Cohorts.Fix(run.Name, run.Configuration, JsonSerializer.Serialize(this, CohortJson.Default.FixedCohort)));

    public QueryOptions ToQueryOptions()
    {
        (int Client, string Name)[] slots = [.. Clients.Zip(Study.Sites).OrderBy(site => site.First)];
        return new QueryOptions([.. slots.Select(site => new ClientId(site.Client))], Study.IsMasked)
        {
            Names = [.. slots.Select(site => site.Name)],
            Core = Study.Core is { } core
                ? [.. slots.Where(site => core.Contains(site.Name)).Select(site => new ClientId(site.Client))] : null,
        };
    }

    private static FixedCohort Read(string text) => JsonSerializer.Deserialize(text, CohortJson.Default.FixedCohort)!;
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(FixedCohort))]
[JsonSerializable(typeof(EarlierCohort))]
[JsonSerializable(typeof(Newcomer[]))]
internal sealed partial class CohortJson : JsonSerializerContext;
