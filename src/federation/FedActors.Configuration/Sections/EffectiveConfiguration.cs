namespace FedActors.Configuration.Sections;

/// <summary>
/// Writes options as a complete configuration: every setting with its value, or null if unset. The output is JSON, which is
/// valid HOCON and reads back to the same options. Durations are in milliseconds.
/// </summary>
internal static class EffectiveConfiguration
{
    private static SettingSection<FederationOptions> General => field ??= FederationSettings.CreateSection(new(), new());

    extension(FederationOptions options)
    {
        /// <summary>
        /// The run identity: the SHA-256 digest of the canonical JSON of all settings that determine the committed rounds.
        /// Stopping criteria, the description, the thread count and local image paths are excluded, so that a run can resume on
        /// another machine.
        /// </summary>
        public Sha256Digest Configuration => Sha256Digest.Of(Encoding.UTF8.GetBytes(CanonicalIdentity(options)));
    }

    /// <summary>Whether a run's <c>data</c> section comes from <see cref="Json"/>, which lists settings of every source.</summary>
    public static bool HasWritten(ConfigSection data) => data.HasValue("csv.standardise") && data.HasValue("none.spread");

    /// <summary>All settings as one line of JSON, in the order of the reference.</summary>
    public static string Json(FederationOptions options) => Write(options, isIdentity: false);

    /// <summary>The settings that determine the committed rounds, as canonical JSON with sorted names.</summary>
    internal static string CanonicalIdentity(FederationOptions options) =>
        HoconDocument.ParseText(Write(options, isIdentity: true), "(effective configuration)").ToCanonicalJson();

    private static string Write(FederationOptions options, bool isIdentity)
    {
        System.Text.Json.Nodes.JsonObject json = options.Writer?.Write(options, isIdentity)
            ?? General.Write(options, FederationSettings.Defaults, isIdentity);
        if (options.LeavesMasksOpen)
        {
            // Write null to leave the setting unset. "none" would be read back as explicitly disabling secure aggregation.
            (json["aggregation"] ??= new System.Text.Json.Nodes.JsonObject())["encryption"] = null;
        }

        if (!isIdentity)
        {
            TimeoutSettings.Unset(json, options.Run);
        }

        return json.ToJsonString();
    }
}
