namespace FedActors.Hocon.Resolution;

/// <summary>A value as written, before its substitutions are resolved.</summary>
internal abstract class Node(HoconOrigin origin)
{
    public HoconOrigin Origin { get; } = origin;

    /// <summary>
    /// Whether this value completely replaces earlier values of its key, regardless of how substitutions resolve.
    /// </summary>
    public bool HidesEarlier => this is ScalarNode or ArrayNode;

}

/// <summary>A string, number, boolean or null.</summary>
internal sealed class ScalarNode(HoconScalar value) : Node(value.Origin)
{
    public HoconScalar Value { get; } = value;
}

/// <summary>
/// A value that must be computed. The node is flagged while it is being computed, so that self-references can be detected.
/// </summary>
internal abstract class ComputedNode(HoconOrigin origin) : Node(origin)
{
    public bool InProgress { get; set; }

    public View? Outcome { get; set; }
}

/// <summary>A list; its elements may hold substitutions.</summary>
internal sealed class ArrayNode(List<Node> items, HoconOrigin origin) : ComputedNode(origin)
{
    public List<Node> Items { get; } = items;

    /// <summary>Whether the list contains no substitution, so that earlier values of its key can be discarded.</summary>
    public bool IsFixed => Items.TrueForAll(i => i is ScalarNode or ArrayNode { IsFixed: true });
}

/// <summary>A substitution <c>${path}</c> or <c>${?path}</c>.</summary>
internal sealed class ReferenceNode(KeyPath target, HoconOrigin origin) : ComputedNode(origin)
{
    public KeyPath Target { get; } = target;

    /// <summary>
    /// The key path under which the containing file was included. The target is first looked up with this prefix.
    /// </summary>
    public required KeyPath Prefix { get; init; }

    /// <summary>The path of the setting that contains the substitution, for error messages.</summary>
    public required KeyPath Place { get; init; }

    public required bool Optional { get; init; }

    /// <summary>False for the implicit self-reference of <c>+=</c>, which never refers to an environment variable.</summary>
    public bool SeesEnvironment { get; init; } = true;

    public override string ToString() => $"${{{(Optional ? "?" : "")}{Target}}}";
}

/// <summary>One part of a concatenation and the white space before it, which is preserved between strings.</summary>
internal readonly record struct Piece(Node Node, string Spacing);

/// <summary>A concatenation of adjacent values.</summary>
internal sealed class ConcatenationNode(IReadOnlyList<Piece> pieces, KeyPath place, HoconOrigin origin) : ComputedNode(origin)
{
    public IReadOnlyList<Piece> Pieces { get; } = pieces;

    public KeyPath Place { get; } = place;

    /// <summary>
    /// The list that a later <c>+=</c> can extend, if this node represents <c>a += x</c> (shorthand for <c>a = ${?a} [x]</c>).
    /// </summary>
    public ArrayNode? Appended { get; init; }
}

/// <summary>
/// A lazily resolved value: absent, fully resolved, or an object whose members are not resolved yet. Resolving members lazily
/// lets an object refer to its own parts.
/// </summary>
internal sealed class View
{
    private View(HoconValue? leaf, IReadOnlyList<ObjectNode> parts)
    {
        Leaf = leaf;
        Parts = parts;
    }

    /// <summary>The view of a key that has no value.</summary>
    public static View Undefined { get; } = new(null, []);

    /// <summary>The view of a key whose values are all still being computed, which indicates a cycle.</summary>
    public static View Cycle { get; } = new(null, []);

    /// <summary>A resolved string, number, boolean, null or list.</summary>
    public HoconValue? Leaf { get; }

    /// <summary>The objects to merge, oldest first; empty if the view is not an object.</summary>
    public IReadOnlyList<ObjectNode> Parts { get; }

    public bool IsAbsent => Leaf is null && Parts.Count == 0;

    public static View Of(HoconValue leaf) => new(leaf, []);

    public static View Of(IReadOnlyList<ObjectNode> parts) => new(null, parts);
}
