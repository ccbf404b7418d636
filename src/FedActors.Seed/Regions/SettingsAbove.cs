using System.Text.Json.Nodes;

namespace FedActors.Seed.Regions;

/// <summary>Applies a parent run's settings on top of the region's configuration.</summary>
internal static class SettingsAbove
{
    // The inherited settings, which control how updates are computed and weighted. Encryption, privacy and receipts protect the
    // region's sites, so only the region's operators may change those settings.
    private static readonly string[] Taken = ["strategy.", "compression.", "run.examples-max"];

    /// <param name="above">
    /// The parent's <see cref="RunBrief.Settings"/>. Settings that this release does not compare are ignored.
    /// </param>
    /// <exception cref="MalformedInputException">
    /// A setting differs from the parent's, and the region cannot inherit it.
    /// </exception>
    public static FederationOptions Apply(IReadOnlyDictionary<string, string> above, FederationOptions own)
    {
        if (ChangedSettings.InRegion(above.Where(setting => !IsTaken(setting.Key)).ToDictionary(), own) is { } kept)
        {
            throw Misfit(kept);
        }

        if (ChangedSettings.InRegion(above, own) is not { } changed)
        {
            return own;
        }

        try
        {
            // The configuration reader checks ranges and contradictions, and derives the values that depend on the strategy.
            JsonNode settings = JsonNode.Parse(EffectiveConfiguration.Json(own))!;
            foreach (string name in ChangedSettings.ForRegions(own).Keys.Where(above.ContainsKey))
            {
                string[] path = name.Split('.');
                path[..^1].Aggregate(settings, (section, inner) => section[inner]!)[path[^1]] = JsonNode.Parse(above[name]);
            }

            FederationOptions read =
                own.Reader.ReadStored(settings.ToJsonString(), "the merged settings", own.Strategy.Catalogue);
            return own with { Strategy = read.Strategy, Run = read.Run };
        }
        catch (Exception error) when (error is HoconException or JsonException or ArgumentException)
        {
            throw Misfit($"{changed}, which is incompatible with this file ({HostFailure.MessageOf(error).TrimEnd('.')})");
        }
    }

    private static bool IsTaken(string name) => Array.Exists(Taken, start => name.StartsWith(start, StringComparison.Ordinal));

    private static MalformedInputException Misfit(string changed) =>
        new("the region's file", $"the parent run has different settings: {changed}. Use the same values here, or load the "
            + "parent's run file with an `include` statement.");
}
