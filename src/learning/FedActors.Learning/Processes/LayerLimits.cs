namespace FedActors.Learning.Processes;

/// <summary>Knows how many of a network's last layers each site has the memory to train. Thread-safe.</summary>
internal sealed class LayerLimits
{
    private readonly ConcurrentDictionary<int, int?> _limits = new();

    // The exchanged parameters of each layer, from the first layer to the last.
    private readonly string[][] _layers;

    /// <param name="order">See <see cref="TrainerMessage.Ready.ParameterOrder"/>.</param>
    public LayerLimits(IReadOnlyList<string>? order, TrainerTensors tensors)
    {
        // A tied tensor belongs to an early and a late layer at once.
        bool isTied = tensors.All.Any(tensor => tensor.Aliases is [_, ..]);
        HashSet<string> exchanged = [.. tensors.Shape.Tensors.Where(tensor => !tensor.IsBuffer).Select(tensor => tensor.Name)];
        IEnumerable<string> names = order is null || isTied ? [] : order.Where(exchanged.Contains).Distinct();
        _layers = [.. names.GroupBy(name => name[..(name.LastIndexOf('.') + 1)]).Select(layer => layer.ToArray())];
    }

    /// <summary>The number of layers; 0 if the trainer cannot train only some of them.</summary>
    public int Count => _layers.Length;

    /// <summary>Returns null if the site trains all layers.</summary>
    public int? Find(int site) => _limits.GetValueOrDefault(site);

    public void Set(int site, int? layers) => _limits[site] = layers;

    /// <summary>Returns the parameters before this many last layers.</summary>
    public string[] ListEarlier(int layers) => [.. _layers.SkipLast(layers).SelectMany(layer => layer)];
}
