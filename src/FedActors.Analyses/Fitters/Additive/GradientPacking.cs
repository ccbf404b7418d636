using System.Numerics;

namespace FedActors.Analyses.Fitters.Additive;

/// <summary>Puts the gradients of two terms into each int64 value, and leaves out the terms that a model does not use.</summary>
/// <param name="Shift">The number of low bits that a site rounds away.</param>
internal sealed record GradientPacking(int Shift, bool HasSplines)
{
    // A row usually adds less than 2^32 to a gradient. A field has room for 2^6 times that, so only a trial step that the loss
    // rejects can overflow it. The loss is not packed.
    private const int RowBits = 32, SpareBits = 6, FieldBits = 32;

    /// <param name="rows">The training rows of all sites.</param>
    public static GradientPacking Choose(long rows, bool hasSplines) =>
        new(1 + BitOperations.Log2((ulong)rows) + RowBits + SpareBits - (FieldBits - 1), hasSplines);

    public int CountValues(AdditiveBasis basis) => (ListPlaces(basis).Length + 1) / 2;

    /// <param name="gradient">One output after another.</param>
    public void Pack(AdditiveBasis basis, ReadOnlySpan<long> gradient, Span<long> values)
    {
        int[] places = ListPlaces(basis);
        for (int at = 0; at < places.Length; at++)
        {
            long rounded = (gradient[places[at]] + (1L << Shift >> 1)) >> Shift;
            values[at / 2] += rounded << (at % 2 * FieldBits);
        }
    }

    /// <summary>Returns the gradient of all terms. That of an unused term is 0.</summary>
    public long[] Unpack(AdditiveBasis basis, ReadOnlySpan<long> values)
    {
        (int[] places, long[] gradient) = (ListPlaces(basis), new long[basis.Width * basis.Plan.Label.Outputs]);
        for (int at = 0; at < places.Length; at++)
        {
            long value = values[at / 2], low = (int)value;
            gradient[places[at]] = (at % 2 == 0 ? low : (value - low) >> FieldBits) << Shift;
        }

        return gradient;
    }

    private int[] ListPlaces(AdditiveBasis basis)
    {
        bool[] unused = basis.FindUnused(HasSplines);
        return [.. Enumerable.Range(0, basis.Width * basis.Plan.Label.Outputs).Where(place => !unused[place % basis.Width])];
    }
}
