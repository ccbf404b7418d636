namespace FedActors.Sites.Records;

/// <summary>
/// Chains the JSON lines of a log. Each line ends with the digest of the previous digest and its own text. A line without one,
/// from an earlier release or cut off by a crash, is hashed whole, so the next line's digest covers it.
/// </summary>
internal static class HashChain
{
    private const int DigestBytes = Sha256Digest.Digits / 2;

    private static ReadOnlySpan<byte> Opening => ",\"chain\":\""u8;

    private static ReadOnlySpan<byte> Closing => "\"}"u8;

    private static int SuffixBytes => Opening.Length + Sha256Digest.Digits + Closing.Length;

    /// <summary>Writes a JSON object as the line that follows <paramref name="head"/>, and returns the new head.</summary>
    public static Sha256Digest Link(Sha256Digest head, ReadOnlySpan<byte> json, IBufferWriter<byte> lines)
    {
        head = Next(head, json[..^1]);
        Span<char> digits = stackalloc char[Sha256Digest.Digits];
        head.Write(digits);
        lines.Write(json[..^1]);
        lines.Write(Opening);
        Encoding.ASCII.GetBytes(digits, lines);
        lines.Write(Closing);
        lines.Write("\n"u8);
        return head;
    }

    /// <summary>Returns a JSON object as the terminated line that follows <paramref name="head"/>.</summary>
    public static byte[] LineAfter(Sha256Digest head, ReadOnlySpan<byte> json)
    {
        var line = new ArrayBufferWriter<byte>();
        Link(head, json, line);
        return line.WrittenSpan.ToArray();
    }

    /// <summary>Returns the digest at the end of a line, or null if it has none.</summary>
    public static Sha256Digest? DigestIn(ReadOnlySpan<byte> line) =>
        line.Length > SuffixBytes && line[^SuffixBytes..].StartsWith(Opening) && line.EndsWith(Closing)
            ? Sha256Digest.ReadName(Encoding.ASCII.GetString(line[^(SuffixBytes - Opening.Length)..^Closing.Length])) : null;

    /// <summary>Returns the digest from which a file continues. Reads back only as far as its last chained line.</summary>
    public static Sha256Digest HeadOf(string path)
    {
        for (long bytes = 1 << 12; ; bytes *= 16)
        {
            ChainReport tail = Check(JsonLines.Lines(path, bytes));
            if (tail.Unchained < tail.Lines || bytes >= new FileInfo(path).Length)
            {
                return tail.Head;
            }
        }
    }

    /// <param name="noted">A head from an earlier check, to look for.</param>
    public static ChainReport Check(IEnumerable<string> lines, Sha256Digest? noted = null)
    {
        ChainReport report = default;
        foreach (byte[] line in lines.Select(Encoding.UTF8.GetBytes))
        {
            Sha256Digest? stated = DigestIn(line);
            Sha256Digest found =
                line is [] ? report.Head : Next(report.Head, stated is null ? line : line.AsSpan(..^SuffixBytes));
            long number = report.Lines + 1;
            report = new ChainReport(
                number, stated is null ? report.Unchained + 1 : 0, stated ?? found,
                report.BrokenAt ?? (stated is null || stated == found ? null : number), report.HasNoted || found == noted);
        }

        return report;
    }

    private static Sha256Digest Next(Sha256Digest head, ReadOnlySpan<byte> text)
    {
        byte[] both = ArrayPool<byte>.Shared.Rent(DigestBytes + text.Length);
        head.CopyTo(both.AsSpan(0, DigestBytes));
        text.CopyTo(both.AsSpan(DigestBytes));
        head = Sha256Digest.Of(both.AsSpan(0, DigestBytes + text.Length));
        ArrayPool<byte>.Shared.Return(both);
        return head;
    }
}

/// <param name="Unchained">The number of lines at the end that no digest covers.</param>
/// <param name="BrokenAt">The first line whose digest is wrong; null if there is none.</param>
internal readonly record struct ChainReport(long Lines, long Unchained, Sha256Digest Head, long? BrokenAt, bool HasNoted);
