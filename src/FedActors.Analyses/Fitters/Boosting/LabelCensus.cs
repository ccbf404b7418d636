using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.Pooling;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>The result of the first round: the row counts, and either the class counts or the magnitude of the labels.</summary>
/// <param name="Rows">The number of training rows.</param>
/// <param name="TestRows">
/// The number of held-out rows that are scored; 0 if their scores would disclose information about individual rows or sites.
/// </param>
/// <param name="Classes">The number of training rows of each class; empty for regression.</param>
/// <param name="LabelBound">For regression, a power of two that is at least four times the magnitude of every label.</param>
/// <param name="MostRowsRepeat">
/// Whether most rows are duplicates of another row at the same site, which makes test scores unreliable.
/// </param>
internal sealed record LabelCensus(long Rows, long TestRows, long[] Classes, double LabelBound, bool MostRowsRepeat)
{
    /// <summary>The probability with which a class without rows begins.</summary>
    public const double EmptyClassShare = 1e-6;

    // Label magnitudes are counted in coarse buckets, each spanning a factor of 16, so that the counts reveal little about an
    // extreme label.
    private const int StepBits = 4, ExponentMin = -64, ExponentMax = 52, Steps = ((ExponentMax - ExponentMin) / StepBits) + 1;

    /// <summary>The mean label of the training rows. It is computed in the first round of the search for bin edges.</summary>
    public double? Mean { get; init; }

    public static SumLayout Layout(TreeProblem problem) =>
        new SumLayout().Fixed(SumTopic.Labels, "rows", 4).Fixed(SumTopic.Labels, "labels", CountCells(problem))
            .WithPeople(SumTopic.Labels, CountAsFit(problem), 1 + problem.Classes);

    /// <param name="capped">The labels that the model learns; null if they are those of the data.</param>
    public static void Answer(TreeProblem problem, ISiteData data, TrainingRows rows, SumWriter sum, double[]? capped = null)
    {
        ReadOnlySpan<long> sizes = [rows.Training.Length, rows.Scored.Length, rows.Repeated, Math.Min(1, rows.Scored.Length)];
        sizes.CopyTo(sum.Integers("rows"));
        sum.WritePeople(CountAsFit(problem), () => [data.People.Subset(rows.Scored).All, .. data.People.Subset(rows.Training)
            .CountByCell(problem.Classes, at => problem.Classes > 0 ? (int)data[problem.Label.Name][rows.Training[at]] : -1)]);
        CountLabels(problem, capped ?? data[problem.Label.Name], rows.Training, sum.Integers("labels"));
    }

    public static int CountCells(TreeProblem problem) => problem.Classes > 0 ? problem.Classes : Steps;

    /// <summary>Counts the classes of the training rows, or the magnitudes of all labels.</summary>
    public static void CountLabels(TreeProblem problem, ReadOnlySpan<double> labels, int[] training, Span<long> counts)
    {
        if (problem.Classes > 0)
        {
            foreach (int row in training)
            {
                counts[(int)labels[row]]++;
            }

            return;
        }

        foreach (double label in labels)
        {
            counts[(Math.Clamp(Math.ILogB(label), ExponentMin, ExponentMax) - ExponentMin) / StepBits]++;
        }
    }

    /// <summary>Removes the counts of the labels' magnitudes from an answer. Only trees need them.</summary>
    public static void WithholdMagnitudes(SumWriter sum) => sum.Integers("labels").Clear();

    public static long CountRows(SumReader total) => total.Span("rows")[0];

    /// <summary>Returns the sum of the training labels, in the fixed-point units used for gradients.</summary>
    public static long SumOfLabels(ReadOnlySpan<double> labels, int[] rows, double bound)
    {
        long sum = 0;
        double scale = (1 << BoostSetup.GradientBits) / bound;
        foreach (int row in rows)
        {
            sum += (long)Math.Round((float)labels[row] * scale);
        }

        return sum;
    }

    /// <exception cref="AnalysisException">The labels are unsuitable for training.</exception>
    public static LabelCensus Read(TreeProblem problem, SumReader total)
    {
        LabelCensus census = ReadPart(problem, total);
        census.RequireTrainable(problem, ReadPeople(problem, total));
        return census;
    }

    /// <summary>Returns the people of each class in the training rows.</summary>
    public static long[] ReadPeople(TreeProblem problem, SumReader total) =>
        total.ReadPeople(CountAsFit(problem))?[1..] ?? total.Integers("labels")[..problem.Classes];

    /// <summary>Reads the counts of some of the sites, which need not suffice for training.</summary>
    public static LabelCensus ReadPart(TreeProblem problem, SumReader total)
    {
        long[] sizes = total.Integers("rows"), counts = total.Integers("labels");

        // Secure aggregation does not hide a site's scores if only one or two sites contribute.
        bool isExposed = problem.Study is { IsMasked: true, CellMin: > 1 } && sizes[3] < problem.Study.MaskedSitesMin;
        long[]? people = total.ReadPeople(problem.Study);
        return new LabelCensus(
            sizes[0], isExposed || (people?[0] ?? sizes[1]) < problem.Study.CellMin ? 0 : sizes[1],
            problem.Classes > 0 ? counts : [],
            FindBound(problem, counts), 2 * sizes[2] > sizes[0] + sizes[1]);
    }

    /// <summary>Returns <see cref="LabelBound"/> for the sum of <see cref="CountLabels"/>.</summary>
    public static double FindBound(TreeProblem problem, long[] counts)
    {
        int step = problem.Classes > 0 ? 0 : Array.FindLastIndex(counts, count => count > 0);
        if (step == Steps - 1)
        {
            throw new AnalysisException($"\"{problem.Label.Name}\" has a value that is infinite or above 4.5e15 in magnitude. "
                + "Correct or rescale the column.");
        }

        return Math.ScaleB(4, ExponentMin + ((step + 1) * StepBits));
    }

    /// <summary>
    /// Builds the training setup from the bin edges, the class weights and the base margins, which are computed as in XGBoost.
    /// </summary>
    public BoostSetup SetupWith(TreeProblem problem, float[][] edges)
    {
        bool countsRows = problem.LeafRowsMin > 1, hasFewRows = Rows <= BinFormat.PackedRowsMax;
        if (problem.Classes == 0)
        {
            return new BoostSetup(edges, [(float)Mean!.Value], [], LabelBound, countsRows, hasFewRows);
        }

        TreeOptions options = problem.Options;
        int present = Classes.Count(rows => rows > 0);
        float[] weights = [.. Classes.Select((rows, level) => (float)(options.ClassWeights.Count > 0 ? options.ClassWeights[level]
            : options.BalancesClasses && rows > 0 ? (double)Rows / (present * rows) : 1))];
        double[] masses = [.. Classes.Zip(weights, (rows, weight) => (double)rows * weight)];
        double[] logs = [.. masses.Select(mass => Math.Log(mass > 0 ? mass / masses.Sum() : EmptyClassShare))];
        float[] margins = problem.Objective == TreeObjective.Logistic ? [(float)(logs[1] - logs[0])]
            : [.. logs.Select(log => (float)(log - logs.Average()))];
        return new BoostSetup(edges, margins, weights, Math.ScaleB(2, Math.ILogB(float.BitDecrement(weights.Max()))), countsRows, hasFewRows);
    }

    private static Study CountAsFit(TreeProblem problem) =>
        problem.Study with { RowsPerPerson = problem.Study.Fit.RowsPerPerson };

    private void RequireTrainable(TreeProblem problem, long[] people)
    {
        if (Rows < problem.LeafRowsMin)
        {
            throw new AnalysisException($"there are fewer training rows than the minimum for one leaf ({problem.LeafRowsMin}). "
                + "Add rows, or lower data.csv.test-share.");
        }

        if (Rows > BoostSetup.RowsMax)
        {
            throw new AnalysisException($"there are {Rows} training rows; the limit is {BoostSetup.RowsMax}.");
        }

        if (Classes.Count(rows => rows > 0) == 1)
        {
            throw new AnalysisException(
                $"all training rows have the same class in \"{problem.Label.Name}\". Add a site that has another class.")
            {
                NeedsOtherSites = true,
            };
        }

        RareClasses.RequireNoneScarce(problem.Study, problem.Label, people);
        if (TestRows == 0 && problem.Options.BestBy is not null)
        {
            throw new AnalysisException("run.best-by needs test rows, but too few are held out. Raise data.csv.test-share, and "
                + "check that at least three sites list \"test-scores\" in node.policy.metrics.");
        }
    }
}
