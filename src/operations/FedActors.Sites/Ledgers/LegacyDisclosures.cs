namespace FedActors.Sites.Ledgers;

/// <summary>
/// Finds disclosures in a site's log and histories, which are all that earlier releases have left. Whatever shows no noise counts
/// as exact.
/// </summary>
internal static class LegacyDisclosures
{
    /// <param name="withRunHistory">Whether to add the runs of which only the name is left, because the log was archived.</param>
    public static Disclosure[] Find(string state, bool withRunHistory)
    {
        Dictionary<string, ReleaseNoise> promised = [];
        List<Disclosure> found = [.. ReadLog(state, promised).DistinctBy(each => each.OmitTime())];
        foreach (DataSetFolder folder in DataSetFolder.ListAll(state))
        {
            IEnumerable<string> unexplained = withRunHistory ? ListTrainingRuns(folder.State).Except(promised.Keys) : [];
            found.AddRange(StudyHistory.ListRuns(folder.State).Select(SiteLogQuery.MainRun).Concat(unexplained)
                .Select(run => new Disclosure(run, folder.Name, ReleaseNoise.None)));
        }

        return [.. found.DistinctBy(each => each.OmitTime())];
    }

    private static IEnumerable<string> ListTrainingRuns(string state)
    {
        try
        {
            return FileSiteMemory.ListRuns(state).Select(SiteLogQuery.MainRun)
                .Except(PrivateLedger.ReadRuns(state).Select(run => run.Run));
        }
        catch (MalformedInputException)
        {
            return ["(unreadable history)"];
        }
    }

    /// <param name="promised">Receives the noise that each run's latest request has stated.</param>
    private static IEnumerable<Disclosure> ReadLog(string state, Dictionary<string, ReleaseNoise> promised)
    {
        foreach (SiteLogEntry entry in SiteLog.Read(state))
        {
            if (entry is { Event: SiteLogEvent.Request, Kind: "run", Run: { } run })
            {
                promised[run] = ReadPromise(entry.Summary);
            }

            if (entry.Event == SiteLogEvent.Release
                && (entry.Noise ?? InferNoise(entry, promised.GetValueOrDefault(entry.Run ?? ""))) is { } noise)
            {
                yield return Disclosure.Summarise(entry, noise);
            }
        }
    }

    /// <summary>
    /// Earlier releases logged a run's protection only in these words. Those for exact runs come first, because the summary also
    /// quotes the researcher.
    /// </summary>
    private static ReleaseNoise ReadPromise(string summary)
    {
        (string Words, ReleaseNoise Noise)[] phrases =
        [
            ("no differential privacy", ReleaseNoise.None), ("without differential privacy", ReleaseNoise.None),
            ("differential privacy for the whole site", ReleaseNoise.Site),
            ("differential privacy for each row", ReleaseNoise.Row),
            ("differential privacy for each person", ReleaseNoise.Person),
        ];
        return Array.Find(phrases, phrase => summary.Contains(phrase.Words, StringComparison.Ordinal)).Noise;
    }

    /// <summary>Returns null if the entry holds no figure about the rows.</summary>
    private static ReleaseNoise? InferNoise(SiteLogEntry entry, ReleaseNoise promised) => (entry.Kind, promised) switch
    {
        _ when SiteLogEntry.IsOfProtocol(entry.Kind) => null,
        ("columns", _) when Has(entry.Values, "privacy") => null,
        (PublicationLog.Kind, _) when !DescribesRows(entry.Values) => null,
        ("sums", ReleaseNoise.Person) => promised,
        ("update", ReleaseNoise.Row or ReleaseNoise.Site)
            when !entry.Summary.Contains("loss", StringComparison.Ordinal) => promised,
        _ => ReleaseNoise.None,
    };

    private static bool DescribesRows(JsonElement? catalogue) => Has(catalogue, "people")
        || (Has(catalogue, "columns") && catalogue?.GetProperty("columns") is { ValueKind: JsonValueKind.Array } columns
            && columns.EnumerateArray().Any(column => Has(column, "type")));

    private static bool Has(JsonElement? values, string name) =>
        values is { ValueKind: JsonValueKind.Object } fields && fields.TryGetProperty(name, out _);
}
