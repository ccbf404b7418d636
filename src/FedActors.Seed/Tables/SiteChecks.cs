using System.Text.Json.Serialization;

namespace FedActors.Seed.Tables;

/// <summary>What a training run's sites have said about their units and labels, kept for the run's summary.</summary>
/// <param name="Reversed">The sites that have found the exported model to be worse than guessing.</param>
internal sealed record SiteChecks(Dictionary<string, ColumnMagnitude[]> Magnitudes, string[] Reversed)
{
    private const string Kind = "site-checks";

    /// <summary>The largest <see cref="SiteTable.GroupSize"/> of any site; null if no site has groups.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? GroupSize { get; init; }

    /// <summary>Whether any site holds out whole groups; null if none has said so.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? HasGroups { get; init; }

    /// <summary>What was found while the sites agreed on their columns; null from earlier releases.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Finding[]? OnTables { get; init; }

    public static SiteChecks Load(FederationStore store, string run) =>
        store.HasDocuments && store.Documents.Find(Kind, run) is { } json
            ? JsonSerializer.Deserialize(json, SiteChecksJson.Default.SiteChecks)! : new([], []);

    public static void Delete(FederationStore store, string run) => store.Documents.Delete(Kind, run);

    public static SiteChecks Collect(IEnumerable<ReportedTable> sites) => new(
        sites.Where(site => site.Table is not null).ToDictionary(site => site.Site, site => site.Table!.ListMagnitudes()), [])
    {
        GroupSize = sites.Max(site => site.Table?.GroupSize),
        HasGroups = sites.Max(site => site.Table?.HoldOut?.HasGroups),
    };

    /// <summary>Adds the sites' reports on the exported model.</summary>
    public static void Add(FederationStore store, string run, (string Site, JudgedModel Report)[] reports)
    {
        SiteChecks known = Load(store, run);
        foreach ((string site, JudgedModel report) in reports.Where(each => each.Report.Magnitudes is not null))
        {
            known.Magnitudes[site] = [.. report.Magnitudes!.OfType<ColumnMagnitude>()];
        }

        known = known with
        {
            GroupSize = reports.Select(each => each.Report.GroupSize).Append(known.GroupSize).Max(),
            HasGroups = reports.Select(each => each.Report.HasGroups).Append(known.HasGroups).Max(),
        };
        (known with { Reversed = [.. reports.Where(each => each.Report.IsReversed).Select(each => each.Site)] }).Save(store, run);
    }

    public void Save(FederationStore store, string run)
    {
        string? stored = store.Documents.Find(Kind, run);
        string json = JsonSerializer.Serialize(this, SiteChecksJson.Default.SiteChecks);
        if (json != stored)
        {
            store.Documents.TryReplace(Kind, run, stored, json);
        }
    }

    public Finding[] FindOtherUnits(Schema? schema) =>
        UnitCheck.Find(Magnitudes.Select(site => (site.Key, site.Value)), schema?.Columns.Select(column => column.Name) ?? []);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(SiteChecks))]
internal sealed partial class SiteChecksJson : JsonSerializerContext;
