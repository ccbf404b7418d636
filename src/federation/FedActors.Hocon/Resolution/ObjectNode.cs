namespace FedActors.Hocon.Resolution;

/// <summary>An unresolved object, with all assignments to each of its keys.</summary>
internal sealed class ObjectNode(HoconOrigin origin) : Node(origin)
{
    private readonly OrderedDictionary<string, Slot> _slots = [];

    public IReadOnlyDictionary<string, Slot> Slots => _slots;

    public Slot SlotOf(string name, HoconOrigin keyOrigin)
    {
        if (!_slots.TryGetValue(name, out var slot))
            _slots.Add(name, slot = new Slot());
        slot.KeyOrigin = keyOrigin;
        return slot;
    }

    /// <summary>Assigns a value to a path, creating an object for every name but the last.</summary>
    public void Put(IReadOnlyList<string> path, Node value, HoconOrigin keyOrigin)
    {
        for (var i = path.Count - 1; i > 0; i--)
        {
            var parent = new ObjectNode(keyOrigin);
            parent.SlotOf(path[i], keyOrigin).Put(value);
            value = parent;
        }

        SlotOf(path[0], keyOrigin).Put(value);
    }

    /// <summary>Merges a later object into this one. The later object's nodes are moved, so it must not be used again.</summary>
    public void MergeOver(ObjectNode later)
    {
        foreach (var (name, slot) in later._slots)
        {
            var mine = SlotOf(name, slot.KeyOrigin);
            foreach (var layer in slot.Layers)
                mine.Put(layer);
        }
    }
}

/// <summary>
/// All assignments to one key, oldest first. Resolution starts with the newest and uses older ones only if needed.
/// </summary>
internal sealed class Slot
{
    private readonly List<Node> _layers = [];

    public IReadOnlyList<Node> Layers => _layers;

    public HoconOrigin KeyOrigin { get; set; }

    /// <summary>Set while this slot is being resolved, to detect a value that contains itself.</summary>
    public bool IsOpen { get; set; }

    public void Put(Node node)
    {
        var newest = _layers.Count > 0 ? _layers[^1] : null;
        switch (node)
        {
            case ScalarNode or ArrayNode { IsFixed: true }:
                _layers.Clear();
                break;
            case ObjectNode map when newest is ObjectNode below:
                below.MergeOver(map);
                return;
            // Extend the list in place, so that many += assignments do not form a deep chain of substitutions.
            case ConcatenationNode { Appended: { } more } when newest is ArrayNode list:
                list.Items.AddRange(more.Items);
                return;
            case ConcatenationNode { Appended: { } more } when newest is ConcatenationNode { Appended: { } earlier }:
                earlier.Items.AddRange(more.Items);
                return;
        }

        _layers.Add(node);
    }
}
