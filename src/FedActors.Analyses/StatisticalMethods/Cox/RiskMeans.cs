namespace FedActors.Analyses.StatisticalMethods.Cox;

/// <summary>The means of the terms in each risk set, with Efron's correction, from which score residuals follow.</summary>
internal sealed class RiskMeans(int times, int terms)
{
    private readonly double[] _values = new double[checked(3 * times * terms)];

    /// <summary>The mean that an event at this time is compared with.</summary>
    public Span<double> AtEvent(int time) => _values.AsSpan(3 * time * terms, terms);

    /// <summary>The counterpart of <see cref="Hazards.Cumulative"/>, with each step multiplied by its mean.</summary>
    public Span<double> Cumulative(int time) => _values.AsSpan(((3 * time) + 1) * terms, terms);

    /// <summary>The counterpart of <see cref="Hazards.OfTies"/>.</summary>
    public Span<double> OfTies(int time) => _values.AsSpan(((3 * time) + 2) * terms, terms);
}
