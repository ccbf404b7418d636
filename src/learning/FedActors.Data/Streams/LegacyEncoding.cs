using UtfUnknown;

namespace FedActors.Data.Streams;

/// <summary>
/// Recognises the code pages of Chinese, Japanese, Korean and Cyrillic text. The detector weighs letter frequencies, which a
/// table's few words barely show. Its answer therefore counts only if the decoded words also look like words of such a script.
/// </summary>
internal static class LegacyEncoding
{
    private const int WordsMax = 2000, WordBytesMax = 200, Repetitions = 100;

    private static readonly DecoderFallback Damage = new DecoderReplacementFallback("\uFFFD");

    // The detector's names. It confuses the Macintosh's Cyrillic with that of Windows, and Windows extends EUC-KR.
    private static readonly Dictionary<string, int> CodePages = new(StringComparer.OrdinalIgnoreCase)
    {
        ["gb18030"] = 54936, ["big5"] = 950, ["shift-jis"] = 932, ["euc-kr"] = 949, ["cp949"] = 949, ["ks_c_5601-1987"] = 949,
        ["windows-1251"] = 1251, ["x-mac-cyrillic"] = 1251,
    };

    /// <summary>Returns the encoding of text that is not UTF-8, or null if it is none of these.</summary>
    public static Encoding? Detect(Stream text)
    {
        List<byte[]> words = CollectWords(text);

        // Frequent values distort the letter frequencies, so each word counts once. The detector needs a text of some length.
        byte[][] distinct = [.. words.DistinctBy(Encoding.Latin1.GetString)];
        IEnumerable<byte[]> repeated = Enumerable.Repeat(distinct, Repetitions).SelectMany(all => all).Take(WordsMax);
        return Propose(distinct).Concat(Propose(repeated)).FirstOrDefault(encoding => HasOwnScript(distinct, encoding));
    }

    /// <summary>Returns the name that the setting accepts for an encoding that was not configured.</summary>
    public static string GetName(Encoding encoding) => encoding.CodePage switch
    {
        54936 => "GB18030",
        950 => "Big5",
        932 => "Shift_JIS",
        949 => "EUC-KR",
        var page => $"Windows-{page}",
    };

    /// <summary>Returns the first words that have bytes beyond ASCII. No separator is part of a multi-byte character.</summary>
    private static List<byte[]> CollectWords(Stream text)
    {
        List<byte[]> words = [];
        List<byte> word = [];
        var buffered = new BufferedStream(text, 1 << 16);
        for (int next = 0; next >= 0 && words.Count < WordsMax;)
        {
            next = buffered.ReadByte();
            if (next is >= '0' and not ';')
            {
                word.Add((byte)next);
                continue;
            }

            if (word.Count <= WordBytesMax && !Ascii.IsValid(CollectionsMarshal.AsSpan(word)))
            {
                words.Add([.. word]);
            }

            word.Clear();
        }

        return words;
    }

    private static IEnumerable<Encoding> Propose(IEnumerable<byte[]> words)
    {
        byte[] sample = [.. words.SelectMany(word => word.Append((byte)' '))];
        string? name = sample is [] ? null : CharsetDetector.DetectFromBytes(sample).Detected?.EncodingName;
        if (name is not null && CodePages.TryGetValue(name, out int page))
        {
            yield return CodePagesEncodingProvider.Instance.GetEncoding(page, EncoderFallback.ReplacementFallback, Damage)!;
        }
    }

    /// <summary>Western text in a wrong encoding has foreign letters inside Latin words, or single ones for its symbols.</summary>
    private static bool HasOwnScript(byte[][] words, Encoding encoding)
    {
        int own = 0, mixed = 0, ownLetters = 0;
        foreach (byte[] word in words)
        {
            string text = encoding.GetString(word);
            int letters = text.Count(letter => !char.IsAscii(letter) && char.IsLetter(letter));
            bool isSymbol = encoding.IsSingleByte ? letters < 3 : letters == 0 || word.Count(part => part > 0x7F) < 2;
            if (text.Contains('\uFFFD') || (text.Any(char.IsAsciiLetter) && letters < 3))
            {
                mixed++;
            }
            else if (!isSymbol)
            {
                own++;
                ownLetters += letters;
            }
        }

        // Two accented letters, as in the Estonian öö, are also one Chinese character.
        return own > mixed && ownLetters > 1;
    }
}
