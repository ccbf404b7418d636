namespace FedActors.Sites.Ledgers;

/// <summary>Says that a run has sent something about a data set's rows.</summary>
/// <param name="DataSet">The name in lower case, as that of its folder.</param>
/// <param name="Time">When it first did so; null if no record says.</param>
internal sealed record Disclosure(string Run, string DataSet, ReleaseNoise Noise, DateTimeOffset? Time = null)
{
    /// <summary>An entry of no run, such as a catalogue's, is named by its kind.</summary>
    public static Disclosure Summarise(SiteLogEntry entry, ReleaseNoise noise) => new(
        SiteLogQuery.MainRun(entry.Run ?? $"({entry.Kind})"), (entry.DataSet ?? DataSetRules.DefaultName).ToLowerInvariant(),
        noise, entry.Time);

    [JsonIgnore]
    public bool IsOfRun => !Run.StartsWith('(');

    public Disclosure OmitTime() => this with { Time = null };
}

/// <summary>
/// Lists the runs that have disclosed something, with or without noise. Unlike the site's log, this file is never archived. The
/// caller serialises changes.
/// </summary>
/// <param name="disk">The file system; null for the local disk.</param>
internal sealed class DisclosureLedger(string state, IDisk? disk = null)
{
    private readonly HashSet<Disclosure> _recorded = [.. ReadRecorded(state).Select(each => each.OmitTime())];

    /// <summary>Opens the ledger for a node. The first time, it takes over what the log and the histories show.</summary>
    public static DisclosureLedger Open(string state)
    {
        if (!ReadRecorded(state).Any() && LegacyDisclosures.Find(state, withRunHistory: true) is [_, ..] earlier)
        {
            Append(LocalDisk.Instance, state, earlier);
        }

        return new(state);
    }

    public static IEnumerable<Disclosure> ReadRecorded(string state) => ReadLines(state).OfType<Disclosure>();

    /// <summary>Returns what this ledger, the site's log or its histories show, oldest first.</summary>
    /// <exception cref="MalformedInputException">The ledger is damaged.</exception>
    public static Disclosure[] ReadAll(string state)
    {
        bool exists = File.Exists(Locate(state));
        Disclosure?[] lines = [.. ReadLines(state)];
        if (lines.Contains(null) || (exists && lines is []))
        {
            throw new MalformedInputException(Locate(state), "this list of disclosures is damaged. Restore it from a backup. If "
                + "the site's log was never archived, you can instead delete the list while the node is stopped.");
        }

        return [.. lines.OfType<Disclosure>().Concat(LegacyDisclosures.Find(state, withRunHistory: !exists))
            .DistinctBy(each => each.OmitTime()).OrderBy(each => each.Time)];
    }

    /// <exception cref="IOException">Nothing was recorded, so the entry's data must not be sent.</exception>
    public void Record(SiteLogEntry entry)
    {
        if (entry.Noise is not { } noise)
        {
            return;
        }

        var disclosure = Disclosure.Summarise(entry, noise);
        if (!_recorded.Contains(disclosure.OmitTime()))
        {
            Append(disk ?? LocalDisk.Instance, state, disclosure);
            _recorded.Add(disclosure.OmitTime());
        }
    }

    private static void Append(IDisk disk, string state, params Disclosure[] disclosures)
    {
        var file = new FileInfo(Locate(state));
        if (file is { Exists: true, Length: > 0 })
        {
            JsonLines.Append(disk, file.FullName, DisclosureJson.Default.Disclosure, disclosures);
            return;
        }

        // A new file appears whole. An emptied one keeps a blank line, so that its damage still shows.
        IEnumerable<string> lines =
            disclosures.Select(each => $"{JsonSerializer.Serialize(each, DisclosureJson.Default.Disclosure)}\n");
        DurableFile.Replace(file.FullName, string.Concat(lines.Prepend(file.Exists ? "\n" : "")), disk);
    }

    private static IEnumerable<Disclosure?> ReadLines(string state) =>
        JsonLines.Read(Locate(state), DisclosureJson.Default.Disclosure);

    private static string Locate(string state) => Path.Combine(state, "disclosures.jsonl");
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true,
    Converters = [typeof(Kebab<ReleaseNoise>)])]
[JsonSerializable(typeof(Disclosure))]
internal sealed partial class DisclosureJson : JsonSerializerContext;
