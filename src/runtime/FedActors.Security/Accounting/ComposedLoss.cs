namespace FedActors.Security.Accounting;

/// <summary>
/// The discretised distribution of the total privacy loss in one direction (adding or removing a protected record or site). The
/// grid starts at the lowest loss that affects the result.
/// </summary>
internal sealed class ComposedLoss
{
    private readonly double[] _mass;
    private readonly double _first, _interval, _infinite;

    /// <param name="mass">
    /// The probability masses, without exponential tilting. Element i is the mass at the loss (first + i) * interval.
    /// </param>
    public ComposedLoss(double[] mass, long first, double interval, double infinite)
    {
        (_mass, _first, _interval, _infinite) = (mass, first, interval, infinite);
    }

    /// <summary>
    /// Returns the smallest non-negative epsilon for the given delta, or infinity if the probability of infinite loss alone
    /// exceeds delta.
    /// </summary>
    public double Epsilon(double delta)
    {
        if (_infinite > delta)
        {
            return double.PositiveInfinity;
        }

        // Between two grid points, delta(epsilon) = above + infinite - exp(epsilon - loss) * weighted. Both sums are relative
        // to the current loss to avoid overflow.
        double above = 0, weighted = 0, shrink = Math.Exp(-_interval);
        for (int i = _mass.Length - 1; i >= 0; i--)
        {
            double here = above + _infinite - weighted;
            if (here > delta && above > 0)
            {
                double epsilon = Loss(i) + Math.Log((above + _infinite - delta) / weighted);
                return Math.Max(0, epsilon);
            }

            if (Loss(i) <= 0)
            {
                return 0;
            }

            above += _mass[i];
            weighted = (weighted + _mass[i]) * shrink;
        }

        return Math.Max(0, Loss(0));
    }

    private double Loss(int i) => (_first + i) * _interval;
}
