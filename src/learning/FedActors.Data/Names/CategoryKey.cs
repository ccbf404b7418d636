namespace FedActors.Data.Names;

/// <summary>
/// Normalises a value as <see cref="Wording.Key"/> does. It also treats 1.0 as 1, because programs write whole numbers that way
/// in columns with missing values.
/// </summary>
internal static class CategoryKey
{
    /// <summary>Returns a key that is equal for all spellings of a value.</summary>
    public static string Of(string value) => Wording.Key(Plain(value));

    /// <summary>
    /// Removes a fractional part of zeros from a whole number, so that 1.0 becomes 1. Any other text is returned with its
    /// accents composed.
    /// </summary>
    public static string Plain(string value)
    {
        int point = value.IndexOf('.', StringComparison.Ordinal);
        bool isWhole = point > 0 && point < value.Length - 1 && value.AsSpan(point + 1).IndexOfAnyExcept('0') < 0
            && value.AsSpan(value[0] == '-' ? 1 : 0, point - (value[0] == '-' ? 1 : 0)) is { Length: > 0 } digits && digits.IndexOfAnyExceptInRange('0', '9') < 0;
        return isWhole ? value[..point] : Accents.Join(value);
    }
}
