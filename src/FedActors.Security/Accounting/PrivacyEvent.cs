namespace FedActors.Core.Privacy.Accounting;

/// <summary>
/// Releases of noisy results about the same people, as plain facts from which an accountant computes what they reveal in all.
/// </summary>
/// <remarks>
/// Adjacency is add/remove one unit (a client, an example) throughout. A noise multiplier is the standard deviation of the noise
/// on a sum, divided by the greatest norm that one unit adds to that sum.
/// </remarks>
public abstract record PrivacyEvent
{
    private PrivacyEvent()
    {
    }

    /// <summary>
    /// Sums over Poisson samples with Gaussian noise: each unit takes part in each release independently with probability
    /// <see cref="SamplingRate"/>. Rate 1 is the plain Gaussian mechanism.
    /// </summary>
    public sealed record SampledGaussian(double NoiseMultiplier, double SamplingRate, long Count) : PrivacyEvent
    {
        public double NoiseMultiplier { get; } = Check.Positive(NoiseMultiplier, nameof(NoiseMultiplier));
        public double SamplingRate { get; } = Check.Rate(SamplingRate, nameof(SamplingRate));
        public long Count { get; } = Check.Count(Count, nameof(Count));
    }

    /// <summary>
    /// Prefix sums by tree aggregation (DP-FTRL), which need no sampling: <see cref="Restarts"/> + 1 trees of <see cref="Steps"/>
    /// leaves each. In each tree a unit is in at most <see cref="Participations"/> steps, with at least <see cref="Separation"/>
    /// other steps between two of them.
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

/// <summary>What numbers of the accounting may be; each refusal names what was asked, found and allowed.</summary>
internal static class Check
{
    public static double Positive(double value, string name) => value > 0 && double.IsFinite(value)
        ? value : throw new ArgumentOutOfRangeException(name, value, $"{name} is {value}; a positive, finite number is wanted.");

    public static double Rate(double value, string name) => value is >= 0 and <= 1
        ? value : throw new ArgumentOutOfRangeException(name, value, $"{name} is {value}; a probability from 0 to 1 is wanted.");

    public static long Count(long value, string name) => value >= 0
        ? value : throw new ArgumentOutOfRangeException(name, value, $"{name} is {value}; a whole number, 0 or more, is wanted.");

    public static long AtLeastOne(long value, string name) => value >= 1
        ? value : throw new ArgumentOutOfRangeException(name, value, $"{name} is {value}; a whole number, 1 or more, is wanted.");

    public static double Delta(double delta) => delta is > 0 and < 1
        ? delta : throw new ArgumentOutOfRangeException(
            nameof(delta), delta, $"delta is {delta}; a number above 0 and below 1 is wanted.");

    public static double Epsilon(double epsilon) => epsilon >= 0 && double.IsFinite(epsilon)
        ? epsilon : throw new ArgumentOutOfRangeException(
            nameof(epsilon), epsilon, $"epsilon is {epsilon}; a finite number, 0 or more, is wanted.");
}

/// <summary>
/// Computes from a list of releases on the same data what they reveal together. Every answer is an upper bound.
/// </summary>
public interface IPrivacyAccountant
{
    /// <summary>The name in settings and reports: <c>rdp</c> or <c>pld</c>.</summary>
    string Name { get; }

    /// <summary>
    /// The epsilon, 0 or more, at which all <paramref name="events"/> together are (epsilon, delta) differentially private.
    /// </summary>
    /// <param name="events">In any order; empty reveals nothing.</param>
    /// <exception cref="NotSupportedException">
    /// This accountant has no method for one of the events; the message names one that has.
    /// </exception>
    double Epsilon(IReadOnlyList<PrivacyEvent> events, double delta);
}
