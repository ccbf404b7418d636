namespace FedActors.Promises.Tests.References;

/// <summary>
/// The loss of a problem's label on some rows. A prediction has the probability of each class, the number, or the log hazard
/// ratio. A margin is what a model computes before its link function.
/// </summary>
internal abstract class Objective
{
    public virtual int Outputs => 1;

    public static Objective Create(Problem problem, Row[] rows) => problem.Target switch
    {
        Target.Class => new LogLoss(problem, rows),
        Target.Number => new SquaredError(problem, rows),
        _ => new PartialLikelihood(rows),
    };

    /// <summary>Margins of zero give the best constant prediction of the sites' rows.</summary>
    public abstract double[] Link(double[] margins);

    public abstract double ComputeLoss(double[][] predictions);

    /// <summary>Returns the derivatives of the summed loss by each row's margins.</summary>
    public abstract double[][] ComputeGradients(double[][] margins);

    private sealed class LogLoss : Objective
    {
        private readonly int[] _labels;
        private readonly double[] _counts;

        public LogLoss(Problem problem, Row[] rows)
        {
            string[] classes = problem.Classes;
            _labels = [.. rows.Select(row => Array.IndexOf(classes, row.Outcome))];
            _counts = [.. classes.Select(name => problem.Pooled.Count(row => row.Outcome == name))];
        }

        public override int Outputs => _counts.Length;

        public override double[] Link(double[] margins)
        {
            double[] odds = [.. margins.Select((margin, index) => _counts[index] * Math.Exp(margin))];
            double total = odds.Sum();
            return Array.ConvertAll(odds, each => each / total);
        }

        public override double ComputeLoss(double[][] predictions) =>
            predictions.Select((each, row) => -Math.Log(Math.Max(each[_labels[row]], 1e-12))).Average();

        public override double[][] ComputeGradients(double[][] margins)
        {
            double[][] gradients = Array.ConvertAll(margins, Link);
            for (int row = 0; row < gradients.Length; row++)
            {
                gradients[row][_labels[row]] -= 1;
            }

            return gradients;
        }
    }

    private sealed class SquaredError(Problem problem, Row[] rows) : Objective
    {
        private readonly Scale _scale = Scale.Measure(problem.Pooled.Select(row => row.Amount!.Value));

        public override double[] Link(double[] margins) => [_scale.Mean + (_scale.Deviation * margins[0])];

        public override double ComputeLoss(double[][] predictions) =>
            predictions.Select((each, row) => Math.Pow(each[0] - rows[row].Amount!.Value, 2)).Average();

        public override double[][] ComputeGradients(double[][] margins) =>
            [.. margins.Select((each, row) => new[] { each[0] - _scale.Standardise(rows[row].Amount!.Value) })];
    }

    /// <summary>Cox's partial likelihood. Tied times are taken in the order of their rows.</summary>
    private sealed class PartialLikelihood(Row[] rows) : Objective
    {
        private readonly int[] _byTime = [.. Enumerable.Range(0, rows.Length).OrderBy(row => rows[row].Amount)];

        public override double[] Link(double[] margins) => [.. margins];

        public override double ComputeLoss(double[][] predictions) =>
            SumRiskSets(predictions).Select((sum, row) => rows[row].Died * (Math.Log(sum) - predictions[row][0])).Average();

        public override double[][] ComputeGradients(double[][] margins)
        {
            double[] sums = SumRiskSets(margins);
            var gradients = new double[rows.Length][];
            double hazard = 0;
            foreach (int row in _byTime)
            {
                hazard += rows[row].Died / sums[row];
                gradients[row] = [(Math.Exp(margins[row][0]) * hazard) - rows[row].Died];
            }

            return gradients;
        }

        private double[] SumRiskSets(double[][] margins)
        {
            var sums = new double[rows.Length];
            double sum = 0;
            foreach (int row in Enumerable.Reverse(_byTime))
            {
                sum += Math.Exp(margins[row][0]);
                sums[row] = sum;
            }

            return sums;
        }
    }
}
