using System.Text.Json.Nodes;

namespace FedActors.Configuration.Sections;

/// <summary>Keeps a timeout that is not set, which adapts, apart from one that is set to the same value.</summary>
internal static class TimeoutSettings
{
    private static readonly (AdaptiveTimeouts Timeout, string Path, Func<RunOptions, object> Value)[] All =
    [
        (AdaptiveTimeouts.Silence, "run.silence-max", run => run.SilenceMax),
        (AdaptiveTimeouts.Silence, "run.suspicion.phi-max", run => run.Suspicion.PhiMax),
        (AdaptiveTimeouts.Silence, "run.suspicion.pause-min", run => run.Suspicion.PauseMin),
        (AdaptiveTimeouts.Reconnect, "run.reconnect-grace", run => run.ReconnectGrace),
        (AdaptiveTimeouts.Stage, "aggregation.stage-timeout", run => (run.Encryption ?? new()).StageTimeout),
    ];

    public static RunOptions Read(ConfigSection root, RunOptions run) => run with
    {
        AdaptiveTimeouts = All.Where(setting => root.HasValue(setting.Path))
            .Where(setting => setting.Timeout != AdaptiveTimeouts.Stage || run.Encryption is not null)
            .Aggregate(AdaptiveTimeouts.All, (adaptive, setting) => adaptive & ~setting.Timeout),
    };

    /// <summary>Writes null for the adaptive timeouts, which every release reads as not set.</summary>
    public static void Unset(JsonObject root, RunOptions run)
    {
        foreach ((AdaptiveTimeouts timeout, string path, Func<RunOptions, object> value) in All)
        {
            if (run.AdaptiveTimeouts.HasFlag(timeout) && value(run).Equals(value(RunSettings.Defaults)))
            {
                string[] names = path.Split('.');
                names[..^1].Aggregate((JsonNode?)root, (section, name) => section?[name])?[names[^1]] = null;
            }
        }
    }
}
