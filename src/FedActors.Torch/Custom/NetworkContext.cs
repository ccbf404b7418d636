namespace FedActors.Torch.Custom;

/// <summary>Describes the examples and settings of a run. A network receives it if its constructor asks for it.</summary>
public sealed class NetworkContext
{
    private readonly TrainerMessage.Start _start;

    // The context that this one was derived from for a site, or else this one.
    private readonly NetworkContext _root;

    internal NetworkContext(TrainerMessage.Start start, NetworkContext? root = null) => (_start, _root) = (start, root ?? this);

    /// <summary>The name of the site whose data are being loaded; null if the sites are only numbered.</summary>
    public string? Site => _start.Site;

    /// <summary>
    /// The shape of one example: [features] or [channels, height, width]. It is empty if the network loads its own data.
    /// </summary>
    public IReadOnlyList<int> InputShape => _start.Picture ?? (_start.Features > 0 ? [_start.Features] : []);

    /// <summary>The number of classes or predicted values; 0 if the network loads its own data.</summary>
    public int Outputs => _start.Classes > 0 ? _start.Classes : _start.Targets;

    internal bool HasReadSettings { get; private set; }

    /// <summary>Returns a value of <c>model.settings</c>, or of the site's <c>trainer.settings</c>.</summary>
    /// <exception cref="ArgumentException">The setting is missing or has another type.</exception>
    public T Setting<T>(string name) => Find(name) is { } value ? Convert<T>(name, value)
        : throw new ArgumentException($"the network needs the setting {name}. Add it to model.settings or trainer.settings");

    /// <summary>Returns a setting's value, or the fallback if neither the run nor the site sets it.</summary>
    /// <exception cref="ArgumentException">The setting has another type.</exception>
    public T Setting<T>(string name, T fallback) => Find(name) is { } value ? Convert<T>(name, value) : fallback;

    internal NetworkContext ForSite(LoadingSite site) => new(_start with { Site = site.Name, Settings = site.Settings }, this);

    private JsonElement? Find(string name)
    {
        _root.HasReadSettings = true;
        return _start.Settings is { ValueKind: JsonValueKind.Object } all && all.TryGetProperty(name, out JsonElement value)
            ? value : null;
    }

    private static T Convert<T>(string name, JsonElement value)
    {
        try
        {
            return value.Deserialize<T>(NetworkSettings.Json)!;
        }
        catch (JsonException)
        {
            throw new ArgumentException($"the setting {name} is {value}, but the network expects the type {typeof(T).Name}");
        }
    }
}
