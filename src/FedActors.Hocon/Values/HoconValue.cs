namespace FedActors.Hocon.Values;

/// <summary>A resolved value: immutable, without substitutions, and aware of where it was written.</summary>
internal abstract class HoconValue
{
    private protected HoconValue(HoconKind kind, HoconOrigin origin)
    {
        Kind = kind;
        Origin = origin;
    }

    public HoconKind Kind { get; }

    /// <summary>Where the value was written; for a substituted value, where the original stands.</summary>
    public HoconOrigin Origin { get; }

    /// <summary>
    /// How much a reader of the whole tree has to walk. A value that was substituted in many places is one object in memory,
    /// but counts in each of them, so a small text can be larger than any machine.
    /// </summary>
    internal abstract double Weight { get; }

    /// <summary>
    /// Writes the value as JSON with sorted keys, no spaces and normal numbers: equal settings give equal text.
    /// </summary>
    public string ToCanonicalJson() => JsonText.Write(this, canonical: true);

    /// <summary>Writes the value as indented JSON, keys in the order they were first set and numbers as written.</summary>
    public string ToJson() => JsonText.Write(this, canonical: false);

    public override string ToString() => ToJson();
}

/// <summary>The six kinds of resolved value, the same as those of JSON.</summary>
internal enum HoconKind
{
    /// <summary>The value <c>null</c>: present in the text, and read as "not set".</summary>
    Null,

    /// <summary>The literal <c>true</c> or <c>false</c>.</summary>
    Boolean,

    /// <summary>A number in JSON's notation, kept as it was written.</summary>
    Number,

    /// <summary>A text: quoted, unquoted or concatenated.</summary>
    String,

    /// <summary>A list of values.</summary>
    Array,

    /// <summary>Named values.</summary>
    Object,
}

/// <summary>The place a value was written: a file (or the name of another source) and a position in it.</summary>
/// <param name="File">The file as it was named to the reader, or for example <c>--set rounds=5</c>.</param>
/// <param name="Line">The line, from 1; 0 where the source has no lines (an override, an environment variable).</param>
/// <param name="Column">The column in UTF-16 code units, from 1; 0 where the source has no lines.</param>
internal readonly record struct HoconOrigin(string File, int Line, int Column)
{
    /// <summary>Shows <c>file:line:column</c>, or the bare source name where there are no lines.</summary>
    public override string ToString() => Line > 0 ? $"{File}:{Line}:{Column}" : File ?? "";
}

/// <summary>A text, number, boolean or null.</summary>
internal sealed class HoconScalar : HoconValue
{
    /// <param name="text">The text; for a number, boolean or null exactly as it was written.</param>
    public HoconScalar(HoconKind kind, string text, HoconOrigin origin)
        : base(kind, origin)
    {
        if (kind is HoconKind.Array or HoconKind.Object)
            throw new ArgumentException($"A scalar was asked to be of kind {kind}, which is not a scalar one.", nameof(kind));
        Text = text;
    }

    /// <summary>The text without quotes and escapes; for a number, boolean or null exactly as it was written.</summary>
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

/// <summary>Named resolved values, in the order in which the names were first set.</summary>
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

/// <param name="KeyOrigin">Where the name was last written, which may be another place than where its value stands.</param>
internal readonly record struct HoconField(HoconValue Value, HoconOrigin KeyOrigin);
