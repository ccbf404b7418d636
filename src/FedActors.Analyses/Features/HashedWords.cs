using System.Text;

namespace FedActors.Analyses.Features;

/// <summary>
/// Turns a text into buckets of words, word stems and pairs of words. Sites need no common vocabulary for that.
/// </summary>
internal static class HashedWords
{
    public const int Buckets = 1 << 18;

    // Pairs of words have the other buckets.
    private const int WordBuckets = Buckets / 2;

    private const int StemLength = 5, DigitsKeptMax = 2, TokensMax = 2000;

    public static bool HoldsPairs(int bucket) => bucket >= WordBuckets;

    /// <summary>Returns the bucket of each term in ascending order, once for each time that the term occurs.</summary>
    public static int[] Hash(string text)
    {
        List<int> buckets = [];
        (ulong previous, bool wasUnspaced) = (0, false);
        foreach (string token in Split(text).Take(TokensMax))
        {
            ulong hash = ContentHash.Hash(token);
            buckets.Add(BucketOf(hash));
            if (token.Length > StemLength)
            {
                buckets.Add(BucketOf(ContentHash.Hash(token.AsSpan(0, StemLength))));
            }

            // In a script without spaces, two characters are often one word.
            bool isUnspaced = Sentences.IsUnspaced(Rune.GetRuneAt(token, 0));
            if (previous != 0)
            {
                buckets.Add(BucketOf(ContentHash.Mix(previous) + hash) + (isUnspaced && wasUnspaced ? 0 : WordBuckets));
            }

            (previous, wasUnspaced) = (hash, isUnspaced);
        }

        buckets.Sort();
        return [.. buckets];
    }

    /// <summary>
    /// Yields the words in lower case. A symbol is a word, and so is each character of a script without spaces. A word with
    /// more than two digits becomes its number of digits, so that telephone and account numbers are never features.
    /// </summary>
    public static IEnumerable<string> Split(string text)
    {
        var word = new StringBuilder();
        int digits = 0;
        foreach (Rune rune in $"{Accents.Join(FullWidth.Plain(text))} ".EnumerateRunes())
        {
            bool standsAlone = Sentences.IsUnspaced(rune) || Rune.IsSymbol(rune) || rune.Value is '!' or '?' or '%';
            if (!standsAlone && Sentences.IsInWord(rune))
            {
                word.Append(Rune.ToLowerInvariant(rune).ToString());
                digits += Rune.IsDigit(rune) ? 1 : 0;
                continue;
            }

            if (word.Length > 0)
            {
                yield return digits > DigitsKeptMax ? $"#{digits}" : word.ToString();
                (word.Length, digits) = (0, 0);
            }

            if (standsAlone)
            {
                yield return rune.ToString();
            }
        }
    }

    private static int BucketOf(ulong hash) => (int)(ContentHash.Mix(hash) % WordBuckets);
}
