using System.Text.Json.Serialization;

namespace FedActors.Seed.Tables;

/// <summary>The sites and columns of a run of analyses. It is stored before the first query, and every later leader uses it.</summary>
/// <param name="Clients">The number of each of the study's sites, in their order.</param>
/// <param name="Promised">The fewest sites that the run's description promises.</param>
internal sealed record FixedCohort(Study Study, IReadOnlyList<int> Clients, int Promised)
{
    /// <summary>The digest of the description that the sites have accepted.</summary>
    public string? Description { get; init; }

    /// <summary>What each site had to permit.</summary>
    public SitePermissions Permissions { get; init; }

    /// <summary>How a region describes these sites to the run above, which agrees on the columns; null outside a region.</summary>
    public SiteTable? Table { get; init; }

    /// <summary>Null before the cohort is fixed.</summary>
    public static FixedCohort? Find(FederationStore store, string run, Sha256Digest configuration) =>
        store.Cohorts.Find(run, configuration) is { } text ? Read(text) : null;

    /// <summary>What sites decide on, for a run that waits for so many of them.</summary>
    public static RunDescription DescriptionOf(FederationOptions options, int sites) => RunDescription.Of(
        (options with { Run = options.Run with { CohortSize = sites, UploadsMin = sites, MembersMin = sites } }).ForStudyOf(sites));

    /// <summary>Stores it, and returns the cohort that holds: an earlier leader may have been first.</summary>
    public FixedCohort Fix(FederationStore store, FederationOptions run) =>
        Read(store.Cohorts.Fix(run.Name, run.Configuration, JsonSerializer.Serialize(this, CohortJson.Default.FixedCohort)));

    public QueryOptions ToQueryOptions()
    {
        (int Client, string Name)[] slots = [.. Clients.Zip(Study.Sites).OrderBy(site => site.First)];
        return new QueryOptions([.. slots.Select(site => new ClientId(site.Client))], Study.IsMasked)
        {
            Names = [.. slots.Select(site => site.Name)],
        };
    }

    private static FixedCohort Read(string text) => JsonSerializer.Deserialize(text, CohortJson.Default.FixedCohort)!;
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(FixedCohort))]
internal sealed partial class CohortJson : JsonSerializerContext;
