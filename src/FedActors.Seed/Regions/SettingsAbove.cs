using System.Text.Json.Nodes;

namespace FedActors.Seed.Regions;

/// <summary>Lays the settings of a run above over those of the region's file.</summary>
internal static class SettingsAbove
{
    // How updates are made and weighed. Encryption, privacy and receipts protect the region's centres, so only its own operators change them.
    private static readonly string[] Taken = ["strategy.", "compression.", "run.examples-max"];

    /// <param name="above"><see cref="RunBrief.Settings"/>; names that this release does not compare are ignored.</param>
    /// <exception cref="MalformedInputException">The region may not or cannot take a setting; the message names it.</exception>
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
            // The reader checks ranges and contradictions, and derives what depends on the strategy.
            JsonNode settings = JsonNode.Parse(EffectiveConfiguration.Json(own))!;
            foreach (string name in ChangedSettings.ForRegions(own).Keys.Where(above.ContainsKey))
            {
                string[] path = name.Split('.');
                path[..^1].Aggregate(settings, (section, inner) => section[inner]!)[path[^1]] = JsonNode.Parse(above[name]);
            }

            FederationOptions read = FederationReader.ReadText(settings.ToJsonString(), "both together");
            return own with { Strategy = read.Strategy, Run = read.Run };
        }
        catch (Exception error) when (error is HoconException or JsonException or ArgumentException)
        {
            throw Misfit($"{changed}, which does not go with this file ({HostFailure.MessageOf(error).TrimEnd('.')})");
        }
    }

    private static bool IsTaken(string name) => Array.Exists(Taken, start => name.StartsWith(start, StringComparison.Ordinal));

    private static MalformedInputException Misfit(string changed) =>
        new("the region's file", $"the run above is set otherwise: {changed}. Set it here as it is there, or include the file of that run.");
}
