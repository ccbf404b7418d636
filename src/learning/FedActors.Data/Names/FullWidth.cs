namespace FedActors.Data.Names;

/// <summary>Converts the full-width letters and digits of East Asian keyboards to ASCII.</summary>
internal static class FullWidth
{
    private const char First = '\uFF01', Last = '\uFF5E', Narrow = '!';

    public static bool IsIn(ReadOnlySpan<char> text) => text.ContainsAnyInRange(First, Last);

    /// <summary>Returns the full-width form of an ASCII character, or null if it has none.</summary>
    public static char? Widen(char letter) => letter is >= Narrow and <= '~' ? (char)(letter - Narrow + First) : null;

    /// <summary>Replaces every full-width character with its ASCII equivalent.</summary>
    public static string Plain(ReadOnlySpan<char> text) => string.Create(text.Length, text, static (plain, wide) =>
    {
        for (int i = 0; i < plain.Length; i++)
        {
            plain[i] = wide[i] is >= First and <= Last ? (char)(wide[i] - First + Narrow) : wide[i];
        }
    });
}
