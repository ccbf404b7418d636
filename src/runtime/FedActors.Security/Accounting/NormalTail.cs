namespace FedActors.Security.Accounting;

/// <summary>The standard normal distribution, accurate to about 14 digits even in the far tails.</summary>
internal static class NormalTail
{
    // The series is used below this many standard deviations, and the continued fraction is used above it.
    private const double Near = 3;

    public static double Below(double x) => x <= 0 ? Above(-x) : 1 - Above(x);

    /// <summary>P(X &gt; x), with full relative precision for large x.</summary>
    public static double Above(double x)
    {
        if (x < 0)
        {
            return 1 - Above(-x);
        }

        if (x > 38.5)
        {
            return 0;
        }

        double density = Math.Exp(-0.5 * x * x) * 0.3989422804014327;
        return x < Near ? 0.5 - (density * Series(x)) : density / Fraction(x);
    }

    /// <summary>
    /// Returns the x at which P(X &gt; x) is <paramref name="tail"/> or slightly less. Valid for tails from 1e-300 to 1/2.
    /// </summary>
    public static double Quantile(double tail)
    {
        double low = 0, high = 38.5;
        for (int i = 0; i < 60; i++)
        {
            double middle = (low + high) / 2;
            (low, high) = Above(middle) > tail ? (middle, high) : (low, middle);
        }

        return high;
    }

    /// <summary>(Phi(x) - 1/2) / phi(x) = x + x^3 / 3 + x^5 / 15 + ...; all terms positive.</summary>
    private static double Series(double x)
    {
        double term = x, sum = x, square = x * x;
        for (int n = 3; term > sum * 1e-17; n += 2)
        {
            term *= square / n;
            sum += term;
        }

        return sum;
    }

    /// <summary>phi(x) / (1 - Phi(x)) = x + 1 / (x + 2 / (x + 3 / (x + ...))), Laplace's continued fraction.</summary>
    private static double Fraction(double x)
    {
        // This number of terms gives 16 digits for x >= 3. Larger x need fewer terms.
        int terms = (int)(20 + (300 / (x * x)));
        double value = x;
        for (int k = terms; k >= 1; k--)
        {
            value = x + (k / value);
        }

        return value;
    }
}
