namespace FedActors.Core.Privacy.Accounting;

/// <summary>
/// Describes releases of noisy results about the same population. An accountant computes the total privacy loss from these
/// events.
/// </summary>
/// <remarks>
/// Adjacency is always adding or removing one unit (a client or an example). The noise multiplier is the standard deviation of
/// the noise on a sum, divided by the maximum norm that one unit contributes to the sum.
/// </remarks>
internal abstract record PrivacyEvent
{
    private PrivacyEvent()
    {
    }

    /// <summary>
    /// Sums over Poisson samples with Gaussian noise: each protected record or site takes part in each release independently
    /// with probability <see cref="SamplingRate"/>. Rate 1 is the plain Gaussian mechanism.
    /// </summary>
    public sealed record SampledGaussian(double NoiseMultiplier, double SamplingRate, long Count) : PrivacyEvent
    {
        public double NoiseMultiplier { get; } = Check.Positive(NoiseMultiplier, nameof(NoiseMultiplier));
        public double SamplingRate { get; } = Check.Rate(SamplingRate, nameof(SamplingRate));
        public long Count { get; } = Check.Count(Count, nameof(Count));
    }

    /// <summary>
    /// Prefix sums by tree aggregation (DP-FTRL), which need no sampling: <see cref="Restarts"/> + 1 trees of
    /// <see cref="Steps"/> leaves each. In each tree, a protected record or site takes part in at most
    /// <see cref="Participations"/> steps, with at least <see cref="Separation"/> other steps between any two of them.
    /// </summary>
    public sealed record Tree(double NoiseMultiplier, long Steps, int Restarts, int Participations = 1, long Separation = 0)
        : PrivacyEvent
    {
        public double NoiseMultiplier { get; } = Check.Positive(NoiseMultiplier, nameof(NoiseMultiplier));
        public long Steps { get; } = Check.Count(Steps, nameof(Steps));
        public int Restarts { get; } = (int)Check.Count(Restarts, nameof(Restarts));
        public int Participations { get; } = (int)Check.AtLeastOne(Participations, nameof(Participations));
        public long Separation { get; } = Check.Count(Separation, nameof(Separation));
    }
}

/// <summary>Validates accounting parameters. Each exception names the parameter, its value and the allowed range.</summary>
internal static class Check
{
    public static double Positive(double value, string name) => value > 0 && double.IsFinite(value)
        ? value : throw new ArgumentOutOfRangeException(name, value, $"{name} is {value}; it must be a positive, finite number.");

    public static double Rate(double value, string name) => value is >= 0 and <= 1
        ? value : throw new ArgumentOutOfRangeException(name, value, $"{name} is {value}; it must be a probability from 0 to 1.");

    public static long Count(long value, string name) => value >= 0
        ? value : throw new ArgumentOutOfRangeException(name, value, $"{name} is {value}; it must be 0 or more.");

    public static long AtLeastOne(long value, string name) => value >= 1
        ? value : throw new ArgumentOutOfRangeException(name, value, $"{name} is {value}; it must be 1 or more.");

    public static double Delta(double delta) => delta is > 0 and < 1
        ? delta : throw new ArgumentOutOfRangeException(
            nameof(delta), delta, $"delta is {delta}; it must be above 0 and below 1.");

    public static double Epsilon(double epsilon) => epsilon >= 0 && double.IsFinite(epsilon)
        ? epsilon : throw new ArgumentOutOfRangeException(
            nameof(epsilon), epsilon, $"epsilon is {epsilon}; it must be finite and not negative.");
}

/// <summary>Computes the total privacy loss of a list of releases on the same data. Every result is an upper bound.</summary>
internal interface IPrivacyAccountant
{
    /// <summary>The accountant's name in settings and reports: <c>rdp</c> or <c>pld</c>.</summary>
    string Name { get; }

    /// <summary>
    /// Returns a non-negative epsilon at which all <paramref name="events"/> together are (epsilon, delta) differentially
    /// private.
    /// </summary>
    /// <param name="events">The releases, in any order. An empty list gives epsilon 0.</param>
    /// <exception cref="NotSupportedException">
    /// This accountant does not support one of the events. The message names an accountant that does.
    /// </exception>
    double Epsilon(IReadOnlyList<PrivacyEvent> events, double delta);
}
