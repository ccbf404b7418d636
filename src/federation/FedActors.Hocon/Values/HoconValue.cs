namespace FedActors.Hocon.Values;

/// <summary>A resolved, immutable value with its source location.</summary>
internal abstract class HoconValue
{
    private protected HoconValue(HoconKind kind, HoconOrigin origin)
    {
        Kind = kind;
        Origin = origin;
    }

    public HoconKind Kind { get; }

    /// <summary>
    /// The location where the value was written. For a substituted value, this is the location of the original.
    /// </summary>
    public HoconOrigin Origin { get; }

    /// <summary>
    /// The size of the value when fully expanded. A value that is substituted in many places is stored once but counted at each
    /// place, because a small source can expand to an enormous tree.
    /// </summary>
    internal abstract double Weight { get; }

    /// <summary>
    /// Writes the value as JSON with sorted keys, no spaces and normalised numbers, so that equal settings give equal text.
    /// </summary>
    public string ToCanonicalJson() => JsonText.Write(this, canonical: true);

    /// <summary>
    /// Writes the value as indented JSON, with keys in the order in which they were first set and numbers as written.
    /// </summary>
    public string ToJson() => JsonText.Write(this, canonical: false);

    public override string ToString() => ToJson();
}

/// <summary>The six kinds of resolved value, the same as those of JSON.</summary>
internal enum HoconKind
{
    /// <summary>The literal <c>null</c>, which is treated as "not set".</summary>
    Null,

    /// <summary>The literal <c>true</c> or <c>false</c>.</summary>
    Boolean,

    /// <summary>A number in JSON's notation, kept as it was written.</summary>
    Number,

    /// <summary>A string: quoted, unquoted or concatenated.</summary>
    String,

    /// <summary>A list of values.</summary>
    Array,

    /// <summary>An object: a set of named values.</summary>
    Object,
}

/// <summary>A source location: a file or other source, and a position in it.</summary>
/// <param name="File">The file name as given, or another source such as <c>--set rounds=5</c>.</param>
/// <param name="Line">The one-based line; 0 if the source has no lines, such as an override or environment variable.</param>
/// <param name="Column">The one-based column in UTF-16 code units; 0 if the source has no lines.</param>
internal readonly record struct HoconOrigin(string File, int Line, int Column)
{
    /// <summary>Returns <c>file:line:column</c>, or only the source name if it has no lines.</summary>
    public override string ToString() => Line > 0 ? $"{File}:{Line}:{Column}" : File ?? "";
}

/// <summary>A string, number, boolean or null.</summary>
internal sealed class HoconScalar : HoconValue
{
    /// <param name="text">The value's text. A number, boolean or null is given exactly as it was written.</param>
    public HoconScalar(HoconKind kind, string text, HoconOrigin origin)
        : base(kind, origin)
    {
        if (kind is HoconKind.Array or HoconKind.Object)
            throw new ArgumentException($"{kind} is not a scalar kind.", nameof(kind));
        Text = text;
    }

    /// <summary>The text without quotes and escapes. A number, boolean or null appears exactly as it was written.</summary>
    public string Text { get; }

    internal override double Weight => 1 + Text.Length / 64;
}

internal sealed class HoconArray : HoconValue
{
    public HoconArray(IReadOnlyList<HoconValue> items, HoconOrigin origin)
        : base(HoconKind.Array, origin)
    {
        Items = items;
        Weight = 1 + items.Sum(i => i.Weight);
    }

    public IReadOnlyList<HoconValue> Items { get; }

    internal override double Weight { get; }
}

/// <summary>An object of resolved values, in the order in which their names were first set.</summary>
internal sealed class HoconObject : HoconValue
{
    private readonly OrderedDictionary<string, HoconField> _fields;

    internal HoconObject(OrderedDictionary<string, HoconField> fields, HoconOrigin origin)
        : base(HoconKind.Object, origin)
    {
        _fields = fields;
        Weight = 1 + fields.Values.Sum(f => f.Value.Weight);
    }

    public static HoconObject Empty { get; } = new([], new HoconOrigin("(empty)", 0, 0));

    public IReadOnlyDictionary<string, HoconField> Fields => _fields;

    internal override double Weight { get; }
}

/// <param name="KeyOrigin">
/// The location where the key was last written, which may differ from the location of the key's value.
/// </param>
internal readonly record struct HoconField(HoconValue Value, HoconOrigin KeyOrigin);
