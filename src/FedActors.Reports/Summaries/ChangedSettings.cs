using System.Text.Encodings.Web;
using System.Text.Json.Nodes;

namespace FedActors.Reports.Summaries;

/// <summary>Says what sets a run in the store apart from a configuration: setting by setting, with both values.</summary>
internal static class ChangedSettings
{
    private const int ShownMax = 8, LettersMax = 80;

    private static readonly JsonSerializerOptions Legible = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    // What a task does not say: how updates are made, weighed and hidden.
    private static readonly string[] OfRegions = ["strategy.", "compression.", "aggregation.encryption", "privacy.mechanism", "run.examples-max", "run.receipts",
        "model.settings", "model.arguments"];

    /// <summary>For example <c>training.learning-rate = 0.1 (here 0.05)</c>. Settings that a run may change on its way are left out.</summary>
    public static string Between(RegisteredRun run, FederationOptions here)
    {
        FederationOptions there;
        try
        {
            there = FederationReader.ReadText(run.Settings, $"settings of run {run.RunId}");
        }
        catch (Exception error) when (error is HoconException or MalformedInputException)
        {
            return $"its settings are of another release and cannot be compared ({error.Message.TrimEnd('.')})";
        }

        Dictionary<string, string> before = Flat(EffectiveConfiguration.Json(there)), now = Flat(EffectiveConfiguration.Json(here));
        HashSet<string> counting = [.. Flat(EffectiveConfiguration.CanonicalIdentity(there)).Keys, .. Flat(EffectiveConfiguration.CanonicalIdentity(here)).Keys];
        string[] changed =
        [
            .. now.Keys.Union(before.Keys).Where(name => counting.Contains(name) && before.GetValueOrDefault(name) != now.GetValueOrDefault(name))
                .Select(name => $"{name} = {Shown(before, name)} (here {Shown(now, name)})"),
        ];
        return changed.Length == 0 ? $"its configuration is {run.Configuration.Short} (here {here.Configuration.Short}), which another release has written"
            : $"{string.Join(", ", changed.Take(ShownMax))}{(changed.Length > ShownMax ? $" and {changed.Length - ShownMax} more" : "")}";
    }

    /// <summary>The settings that a region must have as the run above has them.</summary>
    public static IReadOnlyDictionary<string, string> ForRegions(FederationOptions options) => Flat(EffectiveConfiguration.Json(options))
        .Where(setting => setting.Key != "strategy.assembly" && Array.Exists(OfRegions, name => setting.Key.StartsWith(name, StringComparison.Ordinal))).ToDictionary();

    /// <summary>Which of these a region has otherwise, with both values; null where none.</summary>
    /// <param name="above">Those of the run above, whose release may know others.</param>
    public static string? InRegion(IReadOnlyDictionary<string, string> above, FederationOptions here)
    {
        IReadOnlyDictionary<string, string> own = ForRegions(here);
        string[] changed = [.. above.Where(setting => own.TryGetValue(setting.Key, out string? value) && value != setting.Value).Select(setting => $"{setting.Key} = {setting.Value} (here {own[setting.Key]})")];
        return changed.Length == 0 ? null : string.Join(", ", changed.Take(ShownMax));
    }

    /// <summary>The settings of a run that differ from those of an empty file, each by its full name. Texts are unquoted; lists are JSON.</summary>
    public static IReadOnlyDictionary<string, string> Of(FederationOptions options)
    {
        Dictionary<string, string> usual = Flat(EffectiveConfiguration.Json(FederationReader.ReadText("", "the defaults")));
        return Flat(EffectiveConfiguration.Json(options)).Where(setting => usual.GetValueOrDefault(setting.Key, "null") != setting.Value)
            .ToDictionary(setting => setting.Key, setting => Plain(JsonNode.Parse(setting.Value)));

        static string Plain(JsonNode? value) => value is JsonValue ? value.ToString() : value?.ToJsonString(Legible) ?? "null";
    }

    /// <summary>A configuration for people to edit that reads back to these options: a line for each setting that differs from its default.</summary>
    public static string AsText(FederationOptions options)
    {
        string json = Json(options);
        Dictionary<string, string> wanted = Flat(json), read = Read("");
        HashSet<string> said = [];
        try
        {
            // Some defaults follow from other settings, so a setting that reads back otherwise gets a line, too.
            while (wanted.Keys.Where(name => !said.Contains(name) && read.GetValueOrDefault(name, "null") != wanted[name]).ToArray() is [_, ..] missing)
            {
                said.UnionWith(missing);
                read = Read(Text());
            }

            // A line whose value follows from the other lines goes again: it would keep that value when somebody edits those.
            foreach (string name in said.Reverse().ToArray())
            {
                if (said.Remove(name) && !ReadsBack())
                {
                    said.Add(name);
                }
            }

            return ReadsBack() ? Text() : Whole();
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

        static Dictionary<string, string> Read(string text) => Flat(Json(FederationReader.ReadText(text, "the changed settings")));

        // The reader derives that list from the lines that are left out.
        static string Json(FederationOptions run) => EffectiveConfiguration.Json(run with { TableDefaults = [] });

        // Without the outer braces, so that lines can be added.
        string Whole() => JsonNode.Parse(json)!.ToJsonString(new JsonSerializerOptions(Legible) { WriteIndented = true })[1..^1].TrimStart('\r', '\n');
    }

    private static string Shown(Dictionary<string, string> settings, string name) =>
        settings.GetValueOrDefault(name) is not { } json ? "not set"
        : (JsonNode.Parse(json)?.ToJsonString(Legible) ?? "null") is var value && value.Length > LettersMax ? $"{value[..LettersMax]}..."
        : value;

    /// <summary>Each setting by its full name; lists are values.</summary>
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
