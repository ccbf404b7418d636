namespace FedActors.Network.Identity;

/// <summary>A strict PEM parser that treats an unterminated block as an error instead of skipping it.</summary>
internal static class PemText
{
    /// <summary>Returns the contents of all blocks, each of which must have the given label.</summary>
    /// <exception cref="FormatException">A block has a different label or is truncated, or there are no blocks.</exception>
    public static IReadOnlyList<byte[]> Blocks(string text, string label)
    {
        var blocks = new List<byte[]>();
        int begun = text.Split("-----BEGIN ").Length - 1;
        ReadOnlySpan<char> rest = text;
        while (PemEncoding.TryFind(rest, out PemFields fields))
        {
            string found = rest[fields.Label].ToString();
            if (found != label)
            {
                throw new FormatException($"found a '{found}' block; this file may contain only '{label}'");
            }

            blocks.Add(Convert.FromBase64String(rest[fields.Base64Data].ToString()));
            rest = rest[fields.Location.End..];
        }

        return blocks.Count == begun && begun > 0
            ? blocks
            : throw new FormatException(begun == 0 ? $"the file contains no '{label}' block" :
                $"only {blocks.Count} of the file's {begun} PEM blocks are complete: the file is truncated or damaged");
    }
}
