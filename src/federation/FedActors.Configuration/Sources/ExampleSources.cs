namespace FedActors.Configuration.Sources;

/// <summary>Finds a run's source among those that are installed in its process, or else among the general ones.</summary>
internal static class ExampleSources
{
    private static readonly IExampleSource[] General =
        [new GeneratedSource(), new IdxSource(), new ImageSource(), new TextSource(), new DeclaredSource()];

    /// <exception cref="MalformedInputException">The source is not installed.</exception>
    public static IExampleSource Find(FederationOptions run)
    {
        IExampleSource[] known = [.. General, .. run.Sources];
        IEnumerable<string> kinds = known.SelectMany(source => source.Kinds, (_, kind) => SettingType.Kebab(kind)).Distinct();
        return Array.FindLast(known, source => source.Kinds.Contains(run.Data.Source)) ?? throw new MalformedInputException(
            $"data.source = {SettingType.Kebab(run.Data.Source)}",
            "this program does not have that source of examples. Choose one of these: "
            + $"{string.Join(", ", kinds)}.");
    }

    /// <summary>Returns the examples of a run that must have some.</summary>
    /// <inheritdoc cref="IExampleSource.Load"/>
    public static SiteExamples Require(FederationOptions run, string? dataDirectory = null) => Find(run).Load(run, dataDirectory)
        ?? throw new InvariantBrokenException($"Data source {run.Data.Source} has no examples.");
}
