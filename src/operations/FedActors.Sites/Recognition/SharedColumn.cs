using System.Numerics;

namespace FedActors.Sites.Recognition;

/// <summary>A column that the known rows and an export both have.</summary>
/// <param name="Known">The code of each known row.</param>
internal sealed record SharedColumn(ExportColumn Export, uint[] Known)
{
    private const int SampleMax = 1 << 14;

    private readonly Lazy<double> _information = new(() => MeasureInformation(Export.Codes));

    /// <summary>How well the column tells rows apart: minus the logarithm of the chance that two rows agree in it.</summary>
    public double Information => _information.Value;

    /// <summary>Returns rows that are spread evenly over the given ones.</summary>
    public static T[] Sample<T>(T[] rows, long count) =>
        count >= rows.Length ? rows : [.. Enumerable.Range(0, (int)count).Select(at => rows[(long)at * rows.Length / count])];

    /// <summary>Adds a weight to the score of each row that has the code.</summary>
    public static void Score(uint[] codes, uint code, uint weight, uint[] scores)
    {
        (Vector<uint> wanted, Vector<uint> weights) = (new(code), new(weight));
        int row = 0;
        for (; row <= codes.Length - Vector<uint>.Count; row += Vector<uint>.Count)
        {
            (new Vector<uint>(scores, row) + (Vector.Equals(new(codes, row), wanted) & weights)).CopyTo(scores, row);
        }

        for (; row < codes.Length; row++)
        {
            scores[row] += codes[row] == code ? weight : 0;
        }
    }

    private static double MeasureInformation(uint[] codes)
    {
        uint[] sample = Sample(codes, SampleMax);
        double equalPairs = sample.CountBy(code => code).Sum(same => same.Value * (same.Value - 1.0));
        return -Math.Log(Math.Max(equalPairs / Math.Max(1, sample.Length * (sample.Length - 1.0)), 1.0 / codes.Length));
    }
}
