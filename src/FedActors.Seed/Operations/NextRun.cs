namespace FedActors.Seed.Operations;

/// <summary>Builds the configuration that the dashboard offers for the next run.</summary>
internal static class NextRun
{
    // The maximum length of a run name without its numeric suffix. The full name is limited to 200 characters.
    private const int StemMax = 188;

    /// <summary>Returns the current run's settings with an unused run name.</summary>
    public static string Settings(FederationOptions present, Func<string, bool> isTaken) =>
        WriteRunFile(present, NameAfter(present.Name, isTaken));

    /// <summary>Omits the settings that seed nodes generate or read from their configuration file.</summary>
    public static string WriteRunFile(FederationOptions present, string name) => ChangedSettings.AsText(present with
    {
        Name = name,
        SignedRequest = null,
        Link = null,
        Run = present.Run with { StartedBy = null },
        Data = present.Data with { AgreedSchema = null },
        Model = present.Model with
        {
            Whole = null, Archive = null, Code = present.Model.Code?.Archive is null ? null : present.Model.Code,
            PreparedWith = present.Model is { Code.IsRequired: true } or { IsAdapted: true, Code.Archive: not null }
                ? PreparedCode.DigestOfInputs(present) : null,
        },
        Export = new ExportOptions(),
    });

    /// <summary>Returns the next unused name: trial-2 follows trial, and trial-3 follows trial-2.</summary>
    public static string NameAfter(string name, Func<string, bool> isTaken)
    {
        int dash = name.LastIndexOf('-');
        (string stem, int last) = dash > 0 && ushort.TryParse(name.AsSpan(dash + 1), NumberStyles.None,
            CultureInfo.InvariantCulture, out ushort number) ? (name[..dash], number) : (name, 1);
        return Enumerable.Range(last + 1, int.MaxValue - last - 1)
            .Select(next => $"{ShownText.Shorten(stem, StemMax, "")}-{next}")
            .First(next => !isTaken(next));
    }
}
