using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.PrivateMethods;

/// <summary>A model's score on test rows, from a histogram of predictions by class, of hits, or of squared errors.</summary>
/// <param name="classes">The number of classes, or 0 for regression.</param>
/// <param name="unit">For regression, the error that the margins and labels give as 1. Larger errors count as this one.</param>
/// <param name="ranks">For two classes, null to count the predictions in fixed bins, as the first recipe does.</param>
internal sealed class NoisyScores(int classes, double unit, MarginRanks? ranks = null)
{
    private const int Bins = 12;
    private const double BinWidth = 0.65;

    // The norm of the AUC's gradient by the cells' shares, for normal margins, an AUC of 0.8 and events in a fifth of the rows.
    private const double AucSlope = 7.9, RankedAucSlope = 5;

    // Evenly spread ranks have a third of the variance of zeros and ones, and skewed ranks a little more.
    private const double RankVariance = 0.4;

    public int Length => classes == 2 ? 2 * CellsPerClass : 2;

    private int CellsPerClass => ranks is null ? Bins : 2;

    /// <summary>
    /// Returns a row's cell and the part of the row that counts there. The rest goes to the other cell of the pair.
    /// </summary>
    public (int Cell, double Part) CellOf(double[] margins, double centre, double label) => classes switch
    {
        0 => (0, Math.Min(1, Math.Pow(margins[0] - label, 2))),
        2 when ranks is not null => (2 * (int)label, ranks.Ranks[MarginRanks.FindCell(margins[0] - centre)]),
        2 => (((int)label * Bins) + (int)Math.Clamp(((margins[0] - centre) / BinWidth) + (Bins / 2), 0, Bins - 1), 1),
        _ => (0, Array.IndexOf(margins, margins.Max()) == label ? 1 : 0),
    };

    /// <summary>Predicts the noise in the score of a typical model, or nothing if it depends too much on the model.</summary>
    /// <param name="margin">The margin of each cell, as a part of the test rows.</param>
    public IEnumerable<(string Figure, double Margin)> Errors(double margin) => classes switch
    {
        0 => [],
        2 => [("a test AUC near 0.8, if a fifth have the event",
            Math.Min(1, (ranks is null ? AucSlope : RankedAucSlope) * margin))],
        _ => [("a test accuracy near 0.8", Math.Min(1, double.Hypot(0.8, 0.2) * margin))],
    };

    /// <summary>Returns null if the test rows are too few for the noise. Intervals include sampling and noise.</summary>
    public HeldOutScores? Read(NoisySums sums)
    {
        bool isBinary = classes == 2;
        if (sums.Values.Chunk(CellsPerClass)
            .Any(cells => cells.Sum() < Math.Max(2, 3 * sums.Deviation * Math.Sqrt(cells.Length))))
        {
            return null;
        }

        double score = Score(sums.Values), spread = ranks is null ? 1 : RankVariance;
        double Slope(int cell) => Score([.. sums.Values.Select((count, at) => at == cell ? count + 1 : count)]) - score;
        double variance = sums.Values
            .Select((count, cell) => (sums.Variance() + (spread * Math.Max(0, count))) * Math.Pow(Slope(cell), 2)).Sum();
        double error = Math.Sqrt(variance + Math.Pow((ranks?.Error ?? 0) * (score - 0.5), 2));
        double margin = Distributions.Normal95 * error;
        double Shown(double value) =>
            classes == 0 ? unit * Math.Sqrt(Math.Max(0, value)) : Math.Clamp(value, 0, 1);

        // Noise can push a score beyond perfection, which is no evidence of a perfect model.
        double centre = classes == 0 ? Math.Max(score, error / 2) : Math.Clamp(score, 0, 1);
        var interval = new Interval(Shown(centre), Shown(centre - margin), Shown(centre + margin));
        return new(null, (long)sums.Values.Sum())
        {
            Auc = isBinary ? interval : null, Accuracy = classes > 2 ? interval : null,
            Rmse = classes == 0 ? interval : null,
        };
    }

    private double Score(double[] cells) => classes switch
    {
        2 when ranks is not null => 0.5 + (cells[2] / (cells[2] + cells[3])) - (cells[0] / (cells[0] + cells[1])),
        2 => RocArea.Compute<double>(cells.AsSpan(Bins), cells.AsSpan(0, Bins))!.Value,
        _ => cells[0] / cells.Sum(),
    };
}
