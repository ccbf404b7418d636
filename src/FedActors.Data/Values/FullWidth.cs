namespace FedActors.Data.Values;

/// <summary>Letters and digits as wide as Chinese characters, which East Asian keyboards type, as everybody else writes them.</summary>
internal static class FullWidth
{
    private const char First = '\uFF01', Last = '\uFF5E', Narrow = '!';

    public static bool IsIn(ReadOnlySpan<char> text) => text.ContainsAnyInRange(First, Last);

    /// <summary>The text with plain ones in their place.</summary>
    public static string Plain(ReadOnlySpan<char> text) => string.Create(text.Length, text, static (plain, wide) =>
    {
        for (int i = 0; i < plain.Length; i++)
        {
            plain[i] = wide[i] is >= First and <= Last ? (char)(wide[i] - First + Narrow) : wide[i];
        }
    });
}
