namespace FedActors.Seed.Membership;

/// <summary>The code with which each site has taken part in a run, as its node reported it.</summary>
/// <param name="Sites">The sites by their <see cref="RunCode.Label"/>, which is empty for sites that report no code.</param>
internal sealed record SiteCodes(Dictionary<string, HashSet<string>> Sites)
{
    private const string Kind = "site-codes";
    private const int NamedMax = 5, CodesMax = 100;

    /// <summary>The sites that have declined the run because their code differs, and have not joined since.</summary>
    public HashSet<string> Declined { get; init; } = [];

    /// <summary>The sites by the versions with which they have trained instead of the code's own; null if none has.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, HashSet<string>>? OtherVersions { get; set; }

    public static SiteCodes Load(FederationStore store, string run) =>
        store.HasDocuments && store.Documents.Find(Kind, run) is { } json
            ? JsonSerializer.Deserialize(json, MembershipJson.Default.SiteCodes)! : new([]);

    public static void Save(FederationStore store, string run, string json) =>
        store.Documents.TryReplace(Kind, run, store.Documents.Find(Kind, run), json);

    public string ToJson() => JsonSerializer.Serialize(this, MembershipJson.Default.SiteCodes);

    /// <summary>Returns whether this is new.</summary>
    public bool Add(string site, string? code)
    {
        return Declined.Remove(site) | AddTo(Sites, site, code ?? "", Capabilities.CodeLengthMax);
    }

    /// <inheritdoc cref="Add"/>
    public bool AddVersions(string site, string? versions) =>
        versions is not null && AddTo(OtherVersions ??= [], site, versions, Capabilities.VersionsLengthMax);

    /// <summary>Returns null if all sites are known to train as the run says.</summary>
    public CodeWarning? WarningFor(ModelOptions run) => (FindOtherCode(run), FindOtherVersions()) switch
    {
        ({ } code, { } versions) => new($"{code.Finding}. {versions.Finding}", $"{code.Fix}; for the versions, {versions.Fix}"),
        (var code, var versions) => code ?? versions,
    };

    private static bool AddTo(Dictionary<string, HashSet<string>> sitesByLabel, string site, string text, int lengthMax)
    {
        string label = ShownText.OneLine(text, lengthMax, '?').Replace('`', '\'');
        bool hasPlace = sitesByLabel.ContainsKey(label) || (sitesByLabel.Count < CodesMax && sitesByLabel.TryAdd(label, []));
        return hasPlace && sitesByLabel[label].Add(site);
    }

    private CodeWarning? FindOtherVersions()
    {
        if (OtherVersions is null)
        {
            return null;
        }

        string[] groups = [.. OtherVersions.Select(each => $"{each.Key} at {Some(each.Value)}").Order(StringComparer.Ordinal)];
        string more = groups.Length > NamedMax ? $"; and {groups.Length - NamedMax} more" : "";
        return new($"Sites have trained with other versions than the code states: {string.Join("; ", groups.Take(NamedMax))}{more}",
            "those sites install the stated versions");
    }

    private CodeWarning? FindOtherCode(ModelOptions run)
    {
        IGrouping<string, string>[] own = [.. Sites.Where(code => code.Key.Length > 0)
            .OrderBy(code => code.Key, StringComparer.Ordinal)
            .SelectMany(code => code.Value, (code, site) => (Code: Distinguished(code.Key), Site: site))
            .GroupBy(each => each.Code, each => each.Site)];
        string codes = string.Join("; ", own.Take(NamedMax).Select(code => $"{code.Key} at {Some(code)}"))
            + (own.Length > NamedMax ? $"; and {own.Length - NamedMax} more" : "");
        string? silent = Sites.TryGetValue("", out HashSet<string>? sites) ? Some(sites) : null;
        return own.Length > 0 && !run.IsKnownToSites
            ? new($"The run's model is built in, but sites train it with other code, a script or assembly of their own: {codes}",
                "remove the model settings from those sites' node.conf")
            : own.Length > 1
            ? new($"The sites have trained with different code: {codes}",
                "give all sites the same files; each node's log lists its own with their digests")
            : Declined.Count > 0
            ? new($"The code of {Some(Declined)} differs from the run's {run.Code}, so the run has trained without "
                + (Declined.Count == 1 ? "that site" : "those sites"), "copy the run's files there, or set model.code = any")
            : silent is not null && run.IsKnownToSites
            ? new($"The code of {silent} was not compared with the {(run.Code is null ? "other sites'" : "run's")}: each has no "
                + "script or assembly, or is a region",
                "upgrade those nodes, check their model settings, and name the script or assembly in the run file")
            : null;
    }

    private static string Some(IEnumerable<string> sites) => sites.Distinct().Order(StringComparer.Ordinal).ToArray() is var all
        && all.Length > NamedMax ? $"{string.Join(", ", all[..NamedMax])} and {all.Length - NamedMax} more" : string.Join(", ", all);

    /// <summary>A site need not name an assembly's only class, so the class counts only if sites name different ones.</summary>
    private string Distinguished(string label) => label.Split(' ')[0] is var digest
        && Sites.Keys.Count(other => other.StartsWith($"{digest} ", StringComparison.Ordinal)) > 1 ? label : digest;
}
