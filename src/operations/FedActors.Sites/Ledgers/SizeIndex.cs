namespace FedActors.Sites.Ledgers;

/// <summary>Finds the earlier answers of about a given size, so that a check need not try each two of them.</summary>
internal sealed class SizeIndex<T>
{
    private readonly IReadOnlyList<T> _answers;
    private readonly (long Size, int Position)[] _bySize;

    public SizeIndex(IReadOnlyList<T> answers, Func<T, int> size)
    {
        _answers = answers;
        _bySize = [.. answers.Select((answer, position) => ((long)size(answer), position)).Order()];
    }

    /// <summary>Returns the answers whose sizes are less than a distance from either size, in their given order.</summary>
    public IEnumerable<T> FindNear(long size, long otherSize, long distance)
    {
        SortedSet<int>? found = null;
        foreach (long wanted in (ReadOnlySpan<long>)[size, otherSize])
        {
            int at = ~Array.BinarySearch(_bySize, (wanted - distance, int.MaxValue));
            for (; at < _bySize.Length && _bySize[at].Size < wanted + distance; at++)
            {
                (found ??= []).Add(_bySize[at].Position);
            }
        }

        return found?.Select(position => _answers[position]) ?? [];
    }
}
