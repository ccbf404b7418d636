using System.Numerics;

namespace FedActors.Sites.Recognition;

/// <summary>A column that the known rows and an export both have.</summary>
/// <param name="Known">The code of each known row.</param>
internal sealed record SharedColumn(ExportColumn Export, uint[] Known)
{
    // The candidates of a block stay in the processor's cache while all wanted rows are compared with them.
    private const int BlockRows = 1024;

    /// <param name="rows">In ascending order.</param>
    public static uint[] Gather(uint[] codes, int[] rows) =>
        rows.Length == codes.Length ? codes : Array.ConvertAll(rows, row => codes[row]);

    public bool Agrees(int place, int row) => Known[place] == Export.Codes[row];

    /// <summary>Returns for each wanted row the first candidate with the highest <see cref="Score"/>.</summary>
    /// <param name="columns">The candidates' codes, by column.</param>
    public static int[] FindBest(uint[][] columns, uint[][] wanted, uint[] weights)
    {
        (int[] best, uint[] highest, uint[] buffer) = (new int[wanted.Length], new uint[wanted.Length], new uint[BlockRows]);
        for (int first = 0; first < columns[0].Length; first += BlockRows)
        {
            Span<uint> scores = buffer.AsSpan(0, Math.Min(BlockRows, columns[0].Length - first));
            for (int row = 0; row < wanted.Length; row++)
            {
                Score(columns, wanted[row], weights, scores, first);
                while (scores.IndexOfAnyExceptInRange(0u, highest[row]) is >= 0 and var better)
                {
                    (best[row], highest[row]) = (first + better, scores[better]);
                }
            }
        }

        return best;
    }

    /// <summary>Gives each candidate row the sum of the weights of the columns in which it has the wanted code.</summary>
    /// <param name="columns">The candidates' codes, by column.</param>
    /// <param name="first">The candidate that gets the first score.</param>
    public static void Score(uint[][] columns, uint[] wanted, uint[] weights, Span<uint> scores, int first = 0)
    {
        scores.Clear();
        Span<Vector<uint>> sums = MemoryMarshal.Cast<uint, Vector<uint>>(scores);
        for (int column = 0; column < columns.Length; column++)
        {
            ReadOnlySpan<uint> codes = columns[column].AsSpan(first, scores.Length);
            ReadOnlySpan<Vector<uint>> vectors = MemoryMarshal.Cast<uint, Vector<uint>>(codes);
            (Vector<uint> code, Vector<uint> weight) = (new(wanted[column]), new(weights[column]));
            for (int at = 0; at < sums.Length; at++)
            {
                sums[at] += Vector.Equals(vectors[at], code) & weight;
            }

            for (int row = sums.Length * Vector<uint>.Count; row < codes.Length; row++)
            {
                scores[row] += codes[row] == wanted[column] ? weights[column] : 0;
            }
        }
    }
}
