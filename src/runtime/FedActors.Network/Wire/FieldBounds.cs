using System.Buffers.Text;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace FedActors.Network.Wire;

/// <summary>
/// The constraints on one field. By default, integers must be non-negative, other numbers must be finite, and strings have the
/// same length limit as names. For a list, the range and string length apply to its elements.
/// </summary>
internal sealed class FieldBounds
{
    /// <summary>The largest integer that all JSON parsers represent exactly: 2^53 - 1.</summary>
    private const long WholeMax = 9_007_199_254_740_991;

    private readonly (double Min, double Max, bool IsMaxExclusive)? _range;
    private readonly int _lengthMin, _lengthMax;

    public FieldBounds(string name, string[]? words = null) => (Name, Words, _lengthMax) = (name, words, WireLimits.NameMax);

    public FieldBounds(JsonPropertyInfo field, bool isOptional, object? absent)
    {
        var property = field.AttributeProvider as MemberInfo;
        (Name, IsOptional, Absent) = (field.Name, isOptional, absent);
        _range = property?.GetCustomAttribute<RangeAttribute>() is { } range
            ? (Convert.ToDouble(range.Minimum, CultureInfo.InvariantCulture),
                Convert.ToDouble(range.Maximum, CultureInfo.InvariantCulture), range.MaximumIsExclusive)
            : null;
        IsSentence = property?.IsDefined(typeof(SentenceAttribute)) == true;
        Words = property?.GetCustomAttribute<AllowedValuesAttribute>() is { } allowed ? [.. allowed.Values.Cast<string>()] : null;
        LengthAttribute? length = property?.GetCustomAttribute<LengthAttribute>();
        _lengthMin = length?.MinimumLength ?? 0;
        CountMax = _lengthMax = length?.MaximumLength ?? property?.GetCustomAttribute<MaxLengthAttribute>()?.Length ?? (IsSentence ? WireLimits.DetailMax : WireLimits.NameMax);
    }

    private FieldBounds(FieldBounds list) : this(list.Name) => _range = list._range;

    public string Name { get; }

    /// <summary>The allowed values; null for any.</summary>
    public string[]? Words { get; }

    /// <summary>Whether the field is human-readable text, which is truncated to its maximum length when written.</summary>
    public bool IsSentence { get; }

    /// <summary>Whether the field may be null or omitted, both of which mean <see cref="Absent"/>.</summary>
    public bool IsOptional { get; }

    public object? Absent { get; }

    /// <summary>The maximum number of elements in a list.</summary>
    public int CountMax { get; }

    public FieldBounds OfElement() => new(this);

    public long Whole(ref Utf8JsonReader json, long typeMax)
    {
        long min = (long)(_range?.Min ?? 0), max = Math.Min(typeMax, (long)Math.Min(_range?.Max ?? WholeMax, WholeMax));
        return json.TokenType == JsonTokenType.Number && json.TryGetInt64(out long value) && value >= min && value <= max
            ? value
            : throw Refused($"a whole number from {min} to {max}");
    }

    public double Finite(ref Utf8JsonReader json)
    {
        double value = json.TokenType == JsonTokenType.Number && json.TryGetDouble(out double read) ? read : double.NaN;
        bool isIn = double.IsFinite(value);
        if (_range is not var (min, max, isMaxExclusive))
        {
            return isIn ? value : throw Refused("a finite number");
        }

        return isIn && value >= min && (value < max || (value == max && !isMaxExclusive))
            ? value
            : throw Refused($"a number from {min} {(isMaxExclusive ? "up to but not including" : "to")} {max}");
    }

    public string Text(ref Utf8JsonReader json)
    {
        string? text = json.TokenType == JsonTokenType.String ? json.GetString() : null;
        return text is null || text.Length > _lengthMax ? throw Refused($"a string of at most {_lengthMax} characters")
            : Words is null || Words.Contains(text) ? text : throw Refused($"one of {string.Join(", ", Words)}");
    }

    /// <summary>Reads a string and returns its index among the allowed values.</summary>
    public int Word(ref Utf8JsonReader json, string[] words)
    {
        for (int i = 0; json.TokenType == JsonTokenType.String && i < words.Length; i++)
        {
            if (json.ValueTextEquals(words[i]))
            {
                return i;
            }
        }

        throw Refused($"one of {string.Join(", ", words)}");
    }

    public ulong Digits(ref Utf8JsonReader json) =>
        json.TokenType == JsonTokenType.String && !json.ValueIsEscaped && Utf8Parser.TryParse(json.ValueSpan, out ulong value, out int used) && used == json.ValueSpan.Length
            ? value
            : throw Refused($"a string of decimal digits, at most {ulong.MaxValue}");

    public Guid Hex128(ref Utf8JsonReader json) =>
        json.TokenType == JsonTokenType.String && !json.ValueIsEscaped && Utf8Parser.TryParse(json.ValueSpan, out Guid value, out int used, 'N') && used == json.ValueSpan.Length
            ? value
            : throw Refused("a string of 32 hexadecimal digits");

    public Sha256Digest Digest(ref Utf8JsonReader json)
    {
        Span<byte> bytes = stackalloc byte[Sha256Digest.Digits / 2];
        return json.TokenType == JsonTokenType.String && json.ValueSpan.Length == Sha256Digest.Digits
            && Convert.FromHexString(json.ValueSpan, bytes, out _, out int written) == System.Buffers.OperationStatus.Done && written == bytes.Length
                ? new Sha256Digest(bytes)
                : throw Refused("a string of 64 hexadecimal digits");
    }

    public byte[] Bytes(ref Utf8JsonReader json) =>
        json.TokenType == JsonTokenType.String && !json.ValueIsEscaped && json.ValueSpan.Length <= (_lengthMax + 2) / 3 * 4
        && json.TryGetBytesFromBase64(out byte[]? bytes) && bytes.Length >= _lengthMin && bytes.Length <= _lengthMax
            ? bytes
            : throw Refused("a base64 string of "
                + $"{(_lengthMin == _lengthMax ? $"{_lengthMax}" : $"{_lengthMin} to {_lengthMax}")} bytes");

    public JsonException Refused(string wanted) => new($"\"{Name}\" must be {wanted}");
}
