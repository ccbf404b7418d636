using System.Runtime.CompilerServices;
using FedActors.Core.Queries;

namespace FedActors.Core.Tests.Queries;

public sealed class ArrayCacheTests
{
    private const int Length = 20_000;

    private readonly ArrayCache<long> _cache = new();

    [Fact]
    public void A_length_that_recurs_gets_its_first_array_again()
    {
        long[] first = _cache.Take(Length), other = _cache.Take(2 * Length);

        Assert.Same(first, _cache.Take(Length));
        Assert.Same(other, _cache.Take(2 * Length));
        Assert.Equal((Length, 2 * Length), (first.Length, other.Length));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Only_arrays_of_a_recurring_length_survive_a_collection(int requests, bool survives)
    {
        WeakReference array = Take(requests);

        GC.Collect();

        Assert.Equal(survives, array.IsAlive);
        Assert.Equal(Length, _cache.Take(Length).Length);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference Take(int requests) => new(Enumerable.Range(0, requests).Select(_ => _cache.Take(Length)).ToArray()[^1]);
}
