namespace FedActors.Data.Values;

/// <summary>What all spellings of a value have in common: as <see cref="Wording.Key"/> says, and 1.0 is 1, as programs write whole numbers beside missing ones.</summary>
internal static class CategoryKey
{
    /// <summary>Alike for all spellings of a value.</summary>
    public static string Of(string value) => Wording.Key(Plain(value));

    /// <summary>The value without spaces around it, a whole number without decimals, and letters joined with their accents.</summary>
    public static string Plain(string value)
    {
        int point = value.IndexOf('.', StringComparison.Ordinal);
        bool isWhole = point > 0 && point < value.Length - 1 && value.AsSpan(point + 1).IndexOfAnyExcept('0') < 0
            && value.AsSpan(value[0] == '-' ? 1 : 0, point - (value[0] == '-' ? 1 : 0)) is { Length: > 0 } digits && digits.IndexOfAnyExceptInRange('0', '9') < 0;
        return isWhole ? value[..point] : Accents.Join(value);
    }
}
