using FedActors.Analyses.SavedModels.Blended;

namespace FedActors.Analyses.SiteModels;

/// <summary>
/// Shifts the global model to the site's level, and chooses the own model's weight. It reads no test row. Decision 76 explains
/// the rule and the origin of its constants. Squared distances are in units of one person's noise.
/// </summary>
internal sealed class BlendChoice(ModelRows rows, RowSplit split, OwnFit own)
{
    // A shift of this squared size counts half.
    private const double ShiftHalf = 6;

    // At a site without a shift, this many people earn the own model half of its weight.
    private const double PeopleHalf = 200;

    // The weight that stacking assumes, and the squared distance between the models at which the rows count as much.
    private const double PriorWeight = 0.2, PriorDistance = 20;

    // The own model's error is this multiple of its distance from its folds' models, plus a minimum.
    private const double FoldFactor = 3, ErrorMin = 5;

    private const int ShiftSteps = 20;

    private readonly MarginKind _kind = rows.Model.Link.Kind;
    private readonly int _width = Math.Max(1, own.Classes.Length);

    /// <summary>The global model's centred margins of the own model's rows.</summary>
    private double[] GlobalMargins => field ??= rows.CentreMargins(own.Rows, own.Classes);

    /// <summary>The value of each of those rows, or a flag for each class.</summary>
    private double[] Truths => field ??= ListTruths();

    public Blend Choose()
    {
        bool hasFolds = own.Validated is not [];
        int[] scored = hasFolds ? own.Validated : own.Rows;
        double[] shift = FitShift(), truths = SelectRows(Truths, scored), global = Add(SelectRows(GlobalMargins, scored), shift);
        double[] means = Predict(hasFolds ? [.. global.Zip(own.OutOfFold, (one, other) => (one + other) / 2)] : global);
        var count = CaseCount.Count(rows, split, own.Rows);
        double noise = MeasureDispersion(truths, means) * own.Rows.Length / count.People;
        double Measure(double[] change) => SumSquares(change, means) / noise;

        double evidence = _kind == MarginKind.Logits
            ? MeasureDevianceSaved(shift) / noise / Math.Max(1, _width - 1)
            : Measure(Add(new double[means.Length], shift)) * own.Rows.Length / scored.Length;

        // An own model of few cases is too cautious, which its folds do not show. It then gets only the weight that labels prove.
        double people = count.EffectivePeople, prior = count.Sufficiency * PriorWeight;
        double bySize = count.Sufficiency * people / (people + (PeopleHalf / (1 + evidence))), weight = bySize / 2;
        if (hasFolds)
        {
            double[] step = Subtract(own.OutOfFold, global);
            double distance = Measure(step);
            double slope = Subtract(truths, Predict(global)).Zip(step, (error, by) => error * by).Sum() / noise;

            // The global model has seen these labels, so stacking favours it, and gives only a lower bound.
            double stacked = (slope + (prior * PriorDistance)) / (distance + PriorDistance);

            // This estimate compares no prediction with a label: it is the share of the distance that is not the own model's
            // error.
            double real = 1 - (((FoldFactor * Measure(Subtract(own.InSample, own.OutOfFold))) + ErrorMin) / distance);
            weight = Math.Clamp(Math.Max(stacked, bySize * real), 0, 1);
        }

        // A shift within chance nearly vanishes, and a clear one stays nearly whole.
        double odds = Math.Pow(evidence / ShiftHalf, 2), kept = (1 - weight) * odds / (1 + odds);
        return double.IsFinite(kept)
            ? new Blend((float)(1 - weight), (float)weight, Array.ConvertAll(shift, each => (float)(kept * each)))
            : throw new AnalysisException("the global model's errors on this site's rows are all zero, or are not finite");
    }

    private static double[] Add(double[] margins, double[] shift)
    {
        var sums = new double[margins.Length];
        for (int first = 0; first < margins.Length; first += shift.Length)
        {
            for (int output = 0; output < shift.Length; output++)
            {
                sums[first + output] = margins[first + output] + shift[output];
            }
        }

        return sums;
    }

    private static double[] Subtract(double[] left, double[] right) => [.. left.Zip(right, (one, other) => one - other)];

    /// <summary>Returns the offsets with which the mean prediction equals the mean label, by iterative scaling.</summary>
    private double[] FitShift()
    {
        double[] wanted = AverageRows(Truths);
        if (_kind == MarginKind.Value)
        {
            return Subtract(wanted, AverageRows(GlobalMargins));
        }

        double[] shift = new double[_width], predicted = Predict(GlobalMargins);
        for (int step = 0; step < ShiftSteps; step++)
        {
            shift = Add(shift, [.. wanted.Zip(AverageShifted(predicted, shift), (goal, mean) => Math.Log(goal / mean))]);
        }

        // A common offset would move the classes that the site lacks.
        return _kind == MarginKind.Logits ? Add(shift, [-shift.Average()]) : shift;
    }

    /// <summary>With few cases, the likelihood ratio is more reliable than the shift's standard error.</summary>
    private double MeasureDevianceSaved(double[] shift)
    {
        double MeasureDeviance(double[] margins)
        {
            double[] chances = Predict(margins);
            return -2 * own.Labels.Select((label, row) => chances[(row * _width) + (int)label])
                .Sum(chance => Math.Log(Math.Max(chance, double.Epsilon)));
        }

        return Math.Max(0, MeasureDeviance(GlobalMargins) - MeasureDeviance(Add(GlobalMargins, shift)));
    }

    /// <summary>Returns the mean prediction after a shift. Scaling the predictions saves an exponential for each.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private double[] AverageShifted(double[] predicted, double[] shift)
    {
        double[] factors = Array.ConvertAll(shift, Math.Exp), sums = new double[_width];
        for (int first = 0; first < predicted.Length; first += _width)
        {
            double total = 0;
            for (int output = 0; output < _width; output++)
            {
                total += predicted[first + output] * factors[output];
            }

            double scale = _kind == MarginKind.Logits ? 1 / total : 1;
            for (int output = 0; output < _width; output++)
            {
                sums[output] += predicted[first + output] * factors[output] * scale;
            }
        }

        return Array.ConvertAll(sums, sum => sum / own.Rows.Length);
    }

    private double[] AverageRows(double[] values)
    {
        var means = new double[_width];
        for (int at = 0; at < values.Length; at++)
        {
            means[at % _width] += values[at] * _width / values.Length;
        }

        return means;
    }

    private double[] ListTruths()
    {
        if (_kind != MarginKind.Logits)
        {
            return own.Labels;
        }

        var flags = new double[own.Labels.Length * _width];
        foreach ((int row, double label) in own.Labels.Index())
        {
            flags[(row * _width) + (int)label] = 1;
        }

        return flags;
    }

    /// <param name="values">Those of all the own model's rows.</param>
    private double[] SelectRows(double[] values, int[] chosen)
    {
        var selected = new double[chosen.Length * _width];
        foreach ((int at, int row) in chosen.Index())
        {
            Array.Copy(values, Array.BinarySearch(own.Rows, row) * _width, selected, at * _width, _width);
        }

        return selected;
    }

    private double[] Predict(double[] margins) => _kind switch
    {
        MarginKind.Logits => OutputLink.CreateSoftmax(_width).Apply([.. margins]),
        MarginKind.Logarithm => Array.ConvertAll(margins, Math.Exp),
        _ => margins,
    };

    private double Weigh(double mean) => _kind == MarginKind.Value ? 1 : mean;

    private double MeasureDispersion(double[] truths, double[] means) => _kind == MarginKind.Logits
        ? 1
        : truths.Zip(means, (truth, mean) => (truth - mean) * (truth - mean) / Weigh(mean)).Average();

    /// <summary>Weighs a change of the margins by the curvature of the loss.</summary>
    private double SumSquares(double[] change, double[] means)
    {
        double squares = change.Zip(means, (by, mean) => Weigh(mean) * by * by).Sum();
        return _kind == MarginKind.Logits
            ? Math.Max(0, squares - change.Zip(means, (by, mean) => mean * by).Chunk(_width).Sum(row => row.Sum() * row.Sum()))
            : squares;
    }
}
