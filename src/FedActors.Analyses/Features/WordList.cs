namespace FedActors.Analyses.Features;

/// <summary>The buckets of a text column that enough rows have. A rarer word is no feature.</summary>
/// <param name="Buckets">In ascending order.</param>
/// <param name="Rarity">Each bucket's inverse document frequency, which is reduced for pairs of words.</param>
internal sealed record WordList(string Column, int[] Buckets, [property: JsonConverter(typeof(PackedFloats))] float[] Rarity)
{
    // Most pairs are chance, and they outnumber the words. A smaller value acts as a stronger penalty.
    private const double PairWeight = 0.4;

    [JsonIgnore]
    public bool IsValid => Buckets is not null && Rarity?.Length == Buckets.Length;

    /// <summary>Keeps the most frequent buckets.</summary>
    /// <param name="counts">The number of rows that have each bucket.</param>
    public static WordList Choose(string column, long[] counts, long rows, int rowsMin, int bucketsMax)
    {
        int[] kept =
        [
            .. Enumerable.Range(0, counts.Length).Where(bucket => counts[bucket] >= rowsMin)
                .OrderByDescending(bucket => counts[bucket]).Take(bucketsMax).Order(),
        ];
        double MeasureRarity(int bucket) =>
            (1 + Math.Log((1.0 + rows) / (1 + counts[bucket]))) * (HashedWords.HoldsPairs(bucket) ? PairWeight : 1);
        return new WordList(column, kept, [.. kept.Select(bucket => (float)MeasureRarity(bucket))]);
    }

    /// <summary>Returns a text's TF-IDF values with a Euclidean norm of 1, by their index in <see cref="Buckets"/>.</summary>
    public List<(int Index, double Value)> Weigh(string text)
    {
        int[] buckets = HashedWords.Hash(text);
        List<(int Index, double Value)> terms = [];
        double squares = 0;
        for (int first = 0, end; first < buckets.Length; first = end)
        {
            end = first + 1;
            while (end < buckets.Length && buckets[end] == buckets[first])
            {
                end++;
            }

            if (Array.BinarySearch(Buckets, buckets[first]) is >= 0 and var index)
            {
                double value = (1 + Math.Log(end - first)) * Rarity[index];
                terms.Add((index, value));
                squares += value * value;
            }
        }

        return terms.ConvertAll(term => (term.Index, term.Value / Math.Sqrt(squares)));
    }
}
