namespace FedActors.Configuration.Sections;

/// <summary>
/// Writes options as the configuration that would give them: every setting with its value, null where unset. It reads back to the same
/// options, since JSON is HOCON. Durations are written in milliseconds.
/// </summary>
internal static class EffectiveConfiguration
{
    extension(FederationOptions options)
    {
        /// <summary>
        /// SHA-256 of the canonical JSON of everything that determines the committed rounds. What only says when to stop, what the run is
        /// for, how many threads it may use or where on this machine an image set lies is left out, so that a run may go on elsewhere.
        /// </summary>
        public Sha256Digest Configuration => Sha256Digest.Of(Encoding.UTF8.GetBytes(CanonicalIdentity(options)));
    }

    /// <summary>All settings as one line of JSON, in the order of the reference.</summary>
    public static string Json(FederationOptions options) => Write(options, isIdentity: false);

    /// <summary>The settings that determine the committed rounds, as canonical JSON with sorted names.</summary>
    internal static string CanonicalIdentity(FederationOptions options) =>
        HoconDocument.ParseText(Write(options, isIdentity: true), "(effective configuration)").ToCanonicalJson();

    private static string Write(FederationOptions options, bool isIdentity)
    {
        System.Text.Json.Nodes.JsonObject json = FederationSettings.Section.Write(options, FederationSettings.Defaults, isIdentity);
        if (options.MasksByDefault)
        {
            // "none" would read back as a decision against masks.
            (json["aggregation"] ??= new System.Text.Json.Nodes.JsonObject())["encryption"] = null;
        }

        return json.ToJsonString();
    }
}
