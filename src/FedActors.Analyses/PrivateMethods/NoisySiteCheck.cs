using System.Numerics;

namespace FedActors.Analyses.PrivateMethods;

/// <summary>
/// Finds a site with a reversed label or another unit. Each site has its own part of one vector, and every site adds noise to
/// all parts, so the query costs a person no more than a pooled one.
/// </summary>
/// <remarks>
/// A number adds a unit vector whose angle is its logarithm. The angle of the sum gives the site's typical magnitude, and needs
/// neither bounds nor a count.
/// </remarks>
internal sealed class NoisySiteCheck(Study study, StudyColumn label)
{
    // The noise as a part of a site's people: what to aim for, and where the check could find nothing.
    private const double NoiseWanted = 0.025, NoiseMax = 0.2, ShareMin = 0.001, ShareMax = 0.02;

    // In standard errors. Every site and column is a chance to err.
    private const double SignalMin = 3.5;

    // In powers of two: a full turn, the gap that suggests another unit, and the gap that must be certain.
    private const double Turn = 48, Gap = 3, GapMin = 2;
    private const double ClassWeight = 2;

    private readonly int[] _numbers = [.. Enumerable.Range(0, study.Columns.Count).Where(i => study.Columns[i].Levels is null)];

    private bool HasTwoClasses => label.Levels?.Count == 2;

    // Two values for each number, then each class's rows below and above the constant's margin.
    private int Width => (2 * _numbers.Length) + 4;

    private double Norm => Math.Sqrt(_numbers.Length + (HasTwoClasses ? ClassWeight * ClassWeight : 0));

    /// <summary>Returns 0 if the check is not worth its budget.</summary>
    /// <inheritdoc cref="MeanCorrection.ChooseShare"/>
    public double ChooseShare(double signal)
    {
        double ShareFor(double noise) => Math.Pow(Norm * study.Sites.Count / signal / noise, 2);
        bool canFind = study.Sites.Count > 1 && Norm > 0 && ShareFor(NoiseMax) <= ShareMax;
        return canFind ? Math.Clamp(ShareFor(NoiseWanted), ShareMin, ShareMax) : 0;
    }

    public SumLayout Layout(double share) =>
        NoisySums.Declare(SumTopic.OwnNoisyFigures, Width * study.Sites.Count, Math.Max(1, Norm), share);

    public void Add(PredictedRow row, double centre, PersonContribution sum)
    {
        if (study.OwnPlace is not { } site)
        {
            return;
        }

        int at = site * Width;
        foreach (int place in _numbers)
        {
            double size = Math.Abs(row.Values.Span[place]);
            (double sine, double cosine) = size > 0 ? Math.SinCos(Math.Tau * Math.Log2(size) / Turn) : (0, 0);
            sum.Add(at++, cosine);
            sum.Add(at++, sine);
        }

        if (HasTwoClasses)
        {
            sum.Add(at + (2 * (int)row.Label) + (row.Margins[0] > centre ? 1 : 0), ClassWeight);
        }
    }

    public IEnumerable<Finding> Find(NoisySums sums)
    {
        double[][] sites = [.. sums.Values.Chunk(Width)];
        double[] skills = Array.ConvertAll(sites, own => MeasureSkill(own[^4..], sums.Deviation));
        return
        [
            .. _numbers.Select((_, number) => FindOtherUnit(sites, number, sums.Deviation)).OfType<Finding>(),
            .. study.Sites.Take(sites.Length).Where((_, site) => skills[site] < -SignalMin && skills.Max() > SignalMin)
                .Select(site => new Finding.ReversedLabel(site)),
        ];
    }

    /// <summary>Returns the determinant of a two-by-two table in standard errors, from noise and sampling.</summary>
    private static double MeasureSkill(double[] table, double noise)
    {
        double[] cells = Array.ConvertAll(table, cell => Math.Max(0, cell));
        double variance = cells.Select((cell, at) => ((noise * noise) + (ClassWeight * cell)) * Math.Pow(cells[3 - at], 2)).Sum();
        return ((cells[0] * cells[3]) - (cells[1] * cells[2])) / Math.Sqrt(variance + Math.Pow(noise, 4));
    }

    /// <summary>Divides the sites at the widest gap between their magnitudes, and names the smaller group.</summary>
    private Finding.OtherUnits? FindOtherUnit(double[][] sites, int number, double noise)
    {
        Complex[] sums = Array.ConvertAll(sites, own => new Complex(own[2 * number], own[(2 * number) + 1]));
        Complex clearest = sums.MaxBy(sum => sum.Magnitude);
        double Locate(int site) => (sums[site] / clearest).Phase * Turn / Math.Tau;
        double Doubt(int site) => noise / sums[site].Magnitude * Turn / Math.Tau;

        // Noise alone has a length of about one deviation, and any angle.
        int[] sorted =
            [.. Enumerable.Range(0, sums.Length).Where(site => sums[site].Magnitude > (SignalMin + 1) * noise).OrderBy(Locate)];
        if (sorted.Length < 2)
        {
            return null;
        }

        double GapBefore(int at) => Locate(sorted[at]) - Locate(sorted[at - 1]);
        int split = Enumerable.Range(1, sorted.Length - 1).MaxBy(GapBefore);
        if (GapBefore(split) < Math.Max(Gap, GapMin + (SignalMin * double.Hypot(Doubt(sorted[split]), Doubt(sorted[split - 1])))))
        {
            return null;
        }

        (StudyColumn column, bool isLarger) = (study.Columns[_numbers[number]], 2 * split >= sorted.Length);
        int[] odd = isLarger ? sorted[split..] : sorted[..split];
        return new(column.Name, column == label, [.. odd.Order().Select(site => study.Sites[site])], isLarger);
    }
}
