namespace FedActors.Data.Examples;

/// <summary>The hash by which rows and examples are recognised.</summary>
internal static class ContentHash
{
    public const ulong Golden = 0x9E3779B97F4A7C15;

    /// <summary>This hash function must not change: sites store the hashes, and the test split is derived from them.</summary>
    public static ulong Hash(ReadOnlySpan<char> text, ulong hash = Golden)
    {
        ulong rest = (ulong)text.Length;
        for (; text.Length >= 4; text = text[4..])
        {
            hash = Mix(hash ^ MemoryMarshal.Read<ulong>(MemoryMarshal.AsBytes(text)));
        }

        foreach (char letter in text)
        {
            rest = (rest << 16) | letter;
        }

        return Mix(hash ^ rest);
    }

    /// <summary>Gives each occurrence of a hash a value of its own.</summary>
    public static ulong[] Number(ulong[] contents)
    {
        var occurrences = new Dictionary<ulong, int>(contents.Length);
        return Array.ConvertAll(contents, content =>
            Mix(content + (Golden * (ulong)CollectionsMarshal.GetValueRefOrAddDefault(occurrences, content, out _)++)));
    }

    /// <summary>The finaliser of SplitMix64.</summary>
    public static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }
}
