using System.Text.Json.Nodes;

namespace FedActors.Configuration.Validation;

/// <summary>The defaults of clients written for Flower or NVFlare (docs/guides/python.md).</summary>
internal static class AdaptedClients
{
    // Flower's own default. A lost site does not delay a round for this long, because its heartbeats stop.
    private static readonly TimeSpan Deadline = TimeSpan.FromHours(1);

    // A client is silent for its whole task, and a node must not end the task before a run's longer deadline does.
    public static readonly TimeSpan SilenceMax = TimeSpan.FromHours(24);

    /// <summary>Returns the defaults for a Flower or NVFlare client, which reads its own data and may train for long.</summary>
    public static FederationOptions Defaults(ConfigSection root, FederationOptions usual) =>
        usual.Model with { Kind = root.Section("model").Choice("kind", usual.Model.Kind) } is { IsAdapted: true }
            ? usual with
            {
                Data = usual.Data with { Source = DataSource.None },
                Run = usual.Run with { Deadline = Deadline },
                Trainer = usual.Trainer with { SilenceMax = SilenceMax },
            }
            : usual;

    /// <summary>
    /// Returns the options with the general default deadline if an earlier release began the run with it, because the deadline
    /// is part of a run's identity.
    /// </summary>
    /// <param name="begun">The identity of the run's committed rounds; null if it has none.</param>
    public static FederationOptions AsBegun(FederationOptions options, Sha256Digest? begun)
    {
        FederationOptions earlier = options with { Run = options.Run with { Deadline = RunSettings.Defaults.Deadline } };
        bool hasDefault = options is { Model.IsAdapted: true, Run.IsAutoPaced: false } && options.Run.Deadline == Deadline;
        return hasDefault && earlier.Configuration == begun ? earlier : options;
    }

    /// <summary>Returns the site's settings that the Python adapter needs, as JSON.</summary>
    public static string Describe(FederationOptions options, bool isServerSide = false) => new JsonObject
    {
        ["kind"] = SettingType.Kebab(options.Model.Kind),
        ["class"] = options.Model.Class,
        ["checkpoint"] = options.Model.Checkpoint,
        [options.Trainer.RecordsServer ? "record_to" : "record"] = options.Trainer.ServerRecord,
        ["weight_scale"] = options.Trainer.WeightScale,
        ["protection"] = (options.Protection ?? ProtectionOffer.Of(options.Run)).ToJson(),
        ["waived"] = new JsonArray([.. options.Trainer.WaivedProtections.Select(name => (JsonNode)name)]),
        ["replaces_logic"] = options.Trainer.ReplacesServerLogic,
        ["is_led"] = options.Run.IsLedByApp,
        ["run"] = options.Site is null ? DescribeRun(options) : null,
        ["is_server_side"] = isServerSide,
        ["run_settings"] = options.Trainer.RecordsServer || isServerSide ? JsonNode.Parse(options.Model.Settings) : null,
        ["own_settings"] = JsonNode.Parse(options.Trainer.Settings),
    }.ToJsonString();

    /// <summary>Returns the fields of the adapter's <c>RunFacts</c>. A node does not know them.</summary>
    private static JsonObject DescribeRun(FederationOptions options) => new()
    {
        ["sites"] = options.Data.Centres,
        ["cohort"] = options.Run.SelectsAll ? options.Data.Centres : options.Run.CohortSize,
        ["rounds"] = options.Run.RoundsMax,
        ["quorum"] = options.Run.UploadsMin,
        ["can_be_led"] = options.Run is { Privacy: null, Versions: null },
    };
}
