using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using FedActors.Configuration.Sections;

namespace FedActors.Sites.Guards;

/// <summary>The values of a site's policy and data settings, including the defaults. The declarations omit passwords.</summary>
internal sealed class SettingValues
{
    private const string NamedSets = "node.data-sets";

    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    // Each key is the whole path of a setting.
    private readonly JsonObject _values = [];

    public SettingValues(NodeOptions node)
    {
        Add("node", node.Rules);
        Add("data", node.Federation.Data);
        foreach (NamedDataSet set in node.DataSets)
        {
            Add($"{NamedSets}.{set.Name}", set.Rules);
            Add($"{NamedSets}.{set.Name}", set.Data);
        }
    }

    private SettingValues(JsonObject values) => _values = values;

    /// <exception cref="JsonException">The text is not from <see cref="ToJson"/>.</exception>
    public static SettingValues Parse(string json) =>
        new(JsonNode.Parse(json) as JsonObject ?? throw new JsonException("found no object of settings."));

    public string ToJson() => _values.ToJsonString(Readable);

    /// <summary>Skips the settings that had no earlier value, such as those of a newer release.</summary>
    public IEnumerable<SettingChange> ListChangesSince(SettingValues earlier) =>
        from setting in _values
        let before = earlier.Find(setting.Key) ?? earlier.FindInherited(setting.Key)
        let after = Format(setting.Value)
        where before is not null && before != after
        select new SettingChange(setting.Key, before, after);

    private static string Format(JsonNode? value) => value?.ToJsonString(Readable) ?? "null";

    private string? Find(string path) => _values.TryGetPropertyValue(path, out JsonNode? value) ? Format(value) : null;

    /// <summary>A new data set has the node's rules unless it overrides them.</summary>
    private string? FindInherited(string path) =>
        path.Split('.', 4) is ["node", "data-sets", _, var rule] ? Find($"node.{rule}") : null;

    private void Add(string path, DataSetRules rules) => Add(path, DataSetSettings.Rules.Write(rules, rules, isIdentity: false));

    private void Add(string path, DataOptions data) => Add(path, DataSettings.Section.Write(data, data, isIdentity: false));

    private void Add(string path, JsonObject section)
    {
        foreach ((string name, JsonNode? value) in section)
        {
            if (value is JsonObject inner)
            {
                Add($"{path}.{name}", inner);
            }
            else
            {
                _values[$"{path}.{name}"] = value?.DeepClone();
            }
        }
    }
}

/// <param name="Before">The value as JSON; null if the values must not or cannot be shown.</param>
internal sealed record SettingChange(string Path, string? Before = null, string? After = null);
