namespace System.Runtime.CompilerServices;

/// <summary>
/// Formats interpolated strings in the invariant culture, whatever the culture of the program that hosts FedActors. The compiler
/// prefers this type to the framework's type of the same name, and every source project compiles this file. See decision 55.
/// </summary>
internal ref struct DefaultInterpolatedStringHandler
{
    private const int KeptCapacityMax = 1024;

    // A handler takes the builder while it formats, so that a nested interpolation gets another.
    [ThreadStatic]
    private static StringBuilder? t_idle;

    private readonly StringBuilder _text;
    private StringBuilder.AppendInterpolatedStringHandler _holes;

    public DefaultInterpolatedStringHandler(int literalLength, int formattedCount)
    {
        _text = t_idle ?? new StringBuilder();
        t_idle = null;
        _holes = new(literalLength, formattedCount, _text, CultureInfo.InvariantCulture);
    }

    public void AppendLiteral(string value) => _text.Append(value);

    public void AppendFormatted<T>(T value, int alignment = 0, string? format = null) =>
        _holes.AppendFormatted(value, alignment, format);

    public void AppendFormatted(string? value, int alignment = 0, string? format = null) =>
        _holes.AppendFormatted(value, alignment, format);

    public void AppendFormatted(object? value, int alignment = 0, string? format = null) =>
        _holes.AppendFormatted(value, alignment, format);

    public void AppendFormatted(scoped ReadOnlySpan<char> value, int alignment = 0, string? format = null) =>
        _holes.AppendFormatted(value, alignment, format);

    public string ToStringAndClear()
    {
        string result = _text.ToString();
        if (_text.Capacity <= KeptCapacityMax)
        {
            t_idle = _text.Clear();
        }

        return result;
    }
}
