using System.Text.Encodings.Web;
using System.Text.Json.Nodes;

namespace FedActors.Reports.Summaries;

/// <summary>Compares configurations setting by setting, and describes the differences with both values.</summary>
internal static class ChangedSettings
{
    private const int ShownMax = 8, LettersMax = 80;
    private const string NoiseMultiplier = "privacy.noise-multiplier";

    private static readonly JsonSerializerOptions Legible = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    // The settings that must match between a region and its parent run but are not sent with tasks. They determine how updates
    // are computed, weighted and masked.
    private static readonly string[] OfRegions = ["strategy.", "compression.", "aggregation.encryption", "privacy.mechanism", "run.examples-max", "run.receipts",
        "model.settings", "model.arguments"];

    /// <summary>
    /// Describes how a stored run differs from a configuration, for example <c>training.learning-rate = 0.1 (here 0.05)</c>.
    /// Settings that may change during a run are omitted.
    /// </summary>
    public static string Between(RegisteredRun run, FederationOptions here)
    {
        FederationOptions there;
        try
        {
            there = here.Reader.ReadStored(run);
        }
        catch (Exception error) when (error is HoconException or MalformedInputException)
        {
            return $"its settings were written by another release and cannot be compared ({error.Message.TrimEnd('.')})";
        }

        // A run's identity has the values of its timeouts, whether they are set or not.
        there = there with { Run = there.Run with { AdaptiveTimeouts = AdaptiveTimeouts.None } };
        here = here with { Run = here.Run with { AdaptiveTimeouts = AdaptiveTimeouts.None } };
        Dictionary<string, string> before = Flat(EffectiveConfiguration.Json(there)), now = Flat(EffectiveConfiguration.Json(here));
        HashSet<string> counting = [.. Flat(EffectiveConfiguration.CanonicalIdentity(there)).Keys, .. Flat(EffectiveConfiguration.CanonicalIdentity(here)).Keys];
        string[] changed =
        [
            .. now.Keys.Union(before.Keys).Where(name => counting.Contains(name) && before.GetValueOrDefault(name) != now.GetValueOrDefault(name))
                .Select(name => $"{name} = {Shown(before, name)} (here {Shown(now, name)})"),
        ];
        return changed.Length == 0 ? $"its configuration was written by another release (digest {run.Configuration.Short}, here "
            + $"{here.Configuration.Short})"
            : $"{string.Join(", ", changed.Take(ShownMax))}{(changed.Length > ShownMax ? $" and {changed.Length - ShownMax} more" : "")}";
    }

    /// <summary>Returns the settings that must be equal in a region and its parent run.</summary>
    public static IReadOnlyDictionary<string, string> ForRegions(FederationOptions options) => Flat(EffectiveConfiguration.Json(options))
        .Where(setting => setting.Key == "strategy.name" || !options.Chooses(setting.Key))
        .Where(setting => setting.Key != "strategy.assembly" && Array.Exists(OfRegions, name => setting.Key.StartsWith(name, StringComparison.Ordinal))).ToDictionary();

    /// <summary>
    /// Describes the settings in which a region differs from its parent run, or returns null if there are none.
    /// </summary>
    /// <param name="above">
    /// The parent run's settings. The parent run may use a different release, which has a different set of settings.
    /// </param>
    public static string? InRegion(IReadOnlyDictionary<string, string> above, FederationOptions here)
    {
        IReadOnlyDictionary<string, string> own = ForRegions(here);
        string[] changed = [.. above.Where(setting => own.TryGetValue(setting.Key, out string? value) && value != setting.Value).Select(setting => $"{setting.Key} = {setting.Value} (here {own[setting.Key]})")];
        return changed.Length == 0 ? null : string.Join(", ", changed.Take(ShownMax));
    }

    /// <summary>
    /// Returns the settings that differ from the defaults, keyed by full name. Strings are unquoted; lists are JSON.
    /// </summary>
    public static IReadOnlyDictionary<string, string> Of(FederationOptions options)
    {
        Dictionary<string, string> usual = Flat(EffectiveConfiguration.Json(options.Reader.ReadText("", "the defaults")));
        return Flat(EffectiveConfiguration.Json(options)).Where(setting => usual.GetValueOrDefault(setting.Key, "null") != setting.Value)
            .ToDictionary(setting => setting.Key, setting => Plain(JsonNode.Parse(setting.Value)));

        static string Plain(JsonNode? value) => value is JsonValue ? value.ToString() : value?.ToJsonString(Legible) ?? "null";
    }

    /// <summary>
    /// Returns an editable configuration that parses back to these options, with one line for each non-default setting.
    /// </summary>
    public static string AsText(FederationOptions options) => WriteLines(options, isMinimal: true);

    /// <summary>
    /// Returns a configuration that parses back to these options, and may state values that follow from others. Finding those
    /// takes a reading for each line.
    /// </summary>
    public static string AsRecord(FederationOptions options) => WriteLines(options, isMinimal: false);

    private static string WriteLines(FederationOptions options, bool isMinimal)
    {
        string json = Json(options);
        Dictionary<string, string> wanted = Flat(json), read = Read("");
        HashSet<string> said = [];
        try
        {
            // Some defaults depend on other settings, so keep adding lines until parsing the text reproduces every value.
            while (wanted.Keys.Where(name => !said.Contains(name) && !options.Chooses(name)
                && read.GetValueOrDefault(name, "null") != wanted[name]).ToArray() is [_, ..] missing)
            {
                said.UnionWith(missing);
                read = Read(Text());
            }

            // Remove lines whose values follow from other lines. A redundant line would keep its old value when a user edits
            // the lines that it depends on. Every reading keeps the noise multiplier, because calibrating one takes seconds.
            foreach (string name in isMinimal ? said.Except([NoiseMultiplier]).Reverse().ToArray() : [])
            {
                if (said.Remove(name) && !ReadsBack())
                {
                    said.Add(name);
                }
            }

            if (!ReadsBack())
            {
                return Whole();
            }

            if (isMinimal && options.Run.Privacy?.IsCalibrated(options.Run.CohortSize, options.Run.RoundsMax) == true)
            {
                said.Remove(NoiseMultiplier);
            }

            return Text();
        }
        catch (Exception error) when (error is HoconException or MalformedInputException)
        {
            return Whole();
        }

        string Text() => string.Concat(wanted.Where(setting => said.Contains(setting.Key)).Select(setting => $"{setting.Key} = {JsonNode.Parse(setting.Value)?.ToJsonString(Legible) ?? "null"}\n"));

        bool ReadsBack()
        {
            try
            {
                return Read(Text()) is var found && found.Count == wanted.Count && !found.Except(wanted).Any();
            }
            catch (Exception error) when (error is HoconException or MalformedInputException)
            {
                return false;
            }
        }

        Dictionary<string, string> Read(string text) => Flat(Json(options.Reader.ReadText(text, "the changed settings")));

        // These lists are not settings: the configuration reader derives them from which settings are omitted.
        static string Json(FederationOptions run) => EffectiveConfiguration.Json(run with { TableDefaults = [], Chosen = [] });

        // Omit the outer braces so that lines can be appended.
        string Whole() => JsonNode.Parse(json)!.ToJsonString(new JsonSerializerOptions(Legible) { WriteIndented = true })[1..^1].TrimStart('\r', '\n');
    }

    private static string Shown(Dictionary<string, string> settings, string name) =>
        settings.GetValueOrDefault(name) is not { } json ? "not set"
        : (JsonNode.Parse(json)?.ToJsonString(Legible) ?? "null") is var value && value.Length > LettersMax ? $"{value[..LettersMax]}..."
        : value;

    /// <summary>Flattens JSON to a dictionary keyed by full setting name. Lists are not flattened.</summary>
    private static Dictionary<string, string> Flat(string json)
    {
        var found = new Dictionary<string, string>();
        Add("", JsonNode.Parse(json));
        return found;

        void Add(string name, JsonNode? value)
        {
            if (value is JsonObject section)
            {
                foreach ((string inner, JsonNode? each) in section)
                {
                    Add(name.Length == 0 ? inner : $"{name}.{inner}", each);
                }

                return;
            }

            found[name] = value?.ToJsonString() ?? "null";
        }
    }
}
