using System.Buffers.Binary;

namespace FedActors.Security.Masks;

/// <summary>
/// The neighbour graph: a Harary graph over a random permutation of the slots. Every party derives it from the digest of all
/// advertised keys, so the server cannot choose the neighbours.
/// </summary>
/// <remarks>
/// J. Bell et al., "Secure single-server aggregation with (poly)logarithmic overhead", CCS 2020, section 4. Unlike in the
/// paper, the permutation comes from a hash of all keys instead of the server's randomness. A server that controls some clients
/// can still try different keys to obtain a favourable graph: 2^g tries reduce the security parameter sigma of
/// <see cref="GraphParameters"/> by g bits.
/// </remarks>
internal sealed class CohortGraph
{
    private readonly SortedDictionary<int, int[]> _neighbours = [];

    private CohortGraph(int degree) => Degree = degree;

    public int Degree { get; }

    public IReadOnlyList<int> NeighboursOf(int slot) => _neighbours[slot];

    /// <summary>Builds the graph for a cohort.</summary>
    /// <param name="slots">At least two distinct slots in ascending order.</param>
    /// <param name="degree">
    /// The requested number of neighbours. It is increased by one if both the degree and the cohort size are odd, and capped at
    /// the degree of the complete graph.
    /// </param>
    /// <param name="seed">The digest of all advertised keys.</param>
    public static CohortGraph Build(IReadOnlyList<int> slots, int degree, Sha256Digest seed)
    {
        int count = slots.Count;
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 2, nameof(slots));
        ArgumentOutOfRangeException.ThrowIfLessThan(degree, 1);
        int regular = Math.Min(degree + (degree & count & 1), count - 1);
        int[] order = [.. slots];
        Shuffle(order, seed);
        var graph = new CohortGraph(regular);
        for (int place = 0; place < count; place++)
        {
            int[] neighbours = [.. Offsets(regular, count).Select(offset => order[(place + offset) % count])];
            Array.Sort(neighbours);
            graph._neighbours.Add(order[place], neighbours);
        }

        return graph;
    }

    /// <summary>Returns the offsets of a vertex's neighbours on the circle of a Harary graph.</summary>
    private static IEnumerable<int> Offsets(int degree, int count)
    {
        if (degree == count - 1)
        {
            return Enumerable.Range(1, count - 1);
        }

        IEnumerable<int> near = Enumerable.Range(1, degree / 2).SelectMany(offset => (int[])[offset, count - offset]);
        return degree % 2 == 0 ? near : near.Append(count / 2);
    }

    /// <summary>An unbiased Fisher-Yates shuffle that takes its random numbers from SHA-256 in counter mode.</summary>
    private static void Shuffle(Span<int> order, Sha256Digest seed)
    {
        Span<byte> block = stackalloc byte[SHA256.HashSizeInBytes + sizeof(int)];
        seed.CopyTo(block);
        Span<byte> numbers = stackalloc byte[SHA256.HashSizeInBytes];
        int used = numbers.Length, counter = 0;
        for (int i = order.Length - 1; i > 0; i--)
        {
            uint bound = (uint)i + 1, end = uint.MaxValue - (uint.MaxValue % bound), number;
            do
            {
                if (used == numbers.Length)
                {
                    BinaryPrimitives.WriteInt32LittleEndian(block[SHA256.HashSizeInBytes..], counter++);
                    SHA256.HashData(block, numbers);
                    used = 0;
                }

                number = BinaryPrimitives.ReadUInt32LittleEndian(numbers[used..]);
                used += sizeof(uint);
            }
            while (number >= end);

            int j = (int)(number % bound);
            (order[i], order[j]) = (order[j], order[i]);
        }
    }
}
