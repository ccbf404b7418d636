using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace FedActors.Cluster.Membership;

/// <summary>One value of an Akka.NET configuration.</summary>
/// <param name="Keys">The keys that lead to the value. A key can contain dots.</param>
internal sealed record AkkaSetting(string[] Keys, HoconValue Value)
{
    public string Path => string.Join('.', Keys.Select(Quote));

    public static IEnumerable<AkkaSetting> ListAll(Config config) => config.IsEmpty ? [] : ListBelow([], config.Root);

    public static Config ToConfig(params IEnumerable<AkkaSetting> settings)
    {
        var root = new HoconValue();
        Open(root);
        foreach (AkkaSetting setting in settings)
        {
            HoconValue parent = setting.Keys[..^1].Aggregate(root, (section, key) => Open(section).GetOrCreateKey(key));
            Open(parent).Items[setting.Keys[^1]] = setting.Value;
        }

        return new Config(new HoconRoot(root));
    }

    /// <summary>Whether this is the given setting, or lies in the given section.</summary>
    public bool IsWithin(string path) => $"{Path}.".StartsWith($"{path}.", StringComparison.Ordinal);

    public bool IsSetIn(Config config) => Find(config, Keys) is not null;

    public bool HasSectionIn(Config config) => Find(config, Keys[..^1]) is not null;

    public bool HasSameValueIn(Config config) => Find(config, Keys) is { } other && Normalise(other) == Normalise(Value);

    private static IEnumerable<AkkaSetting> ListBelow(string[] keys, HoconValue value) =>
        value.GetObject() is { Items.Count: > 0 } section
            ? section.Items.SelectMany(item => ListBelow([.. keys, item.Key], item.Value))
            : [new AkkaSetting(keys, value)];

    private static string Quote(string key) =>
        key.All(letter => char.IsLetterOrDigit(letter) || letter == '-') ? key : $"\"{key}\"";

    private static HoconObject Open(HoconValue section)
    {
        if (!section.IsObject())
        {
            section.NewValue(new HoconObject());
        }

        return section.GetObject();
    }

    private static HoconValue? Find(Config config, string[] keys) =>
        keys.Aggregate((HoconValue?)config.Root, (section, key) => section?.GetObject()?.GetKey(key));

    private static string Normalise(HoconValue value) => value.ToString() switch
    {
        "true" or "yes" => "on",
        "false" or "no" => "off",
        var text => text,
    };
}
