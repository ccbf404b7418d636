namespace FedActors.Core.Membership;

/// <summary>
/// A phi accrual failure detector for one member. It keeps the mean and variance of the heartbeat intervals in eight bytes.
/// </summary>
/// <remarks>
/// N. Hayashibara, X. Défago, R. Yared, T. Katayama, "The phi accrual failure detector", SRDS 2004, equations 1 to 3: phi =
/// -log10 of the probability that a heartbeat arrives later than now, assuming normally distributed intervals. Differences from
/// the paper: mean and variance are exponentially weighted instead of windowed; the mean is at least the configured heartbeat
/// interval; the standard deviation is at least 100 ms; an acceptable pause is added to the mean. Akka's detector has the last
/// three differences too. The normal tail uses the logistic approximation of S. Bowling et al., JIEM 2009, equation 6.
/// </remarks>
internal struct HeartbeatRhythm
{
    // The weight of the newest heartbeat interval in the moving mean and variance. Roughly the last sixteen intervals affect
    // the result.
    private const float Share = 1f / 16;
    private const double DeviationMin = 0.1, SecondsMax = 3600;

    private float _mean;
    private float _variance;

    /// <summary>Records the interval between two heartbeats.</summary>
    /// <param name="interval">The time since the previous heartbeat; zero or more. Values above one hour are clamped.</param>
    public void Observe(TimeSpan interval)
    {
        var seconds = (float)Math.Clamp(interval.TotalSeconds, 0, SecondsMax);
        if (_mean == 0)
        {
            (_mean, _variance) = (seconds, seconds * seconds / 64);
            return;
        }

        float off = seconds - _mean;
        _mean += Share * off;
        _variance = (1 - Share) * (_variance + (Share * off * off));
    }

    /// <summary>Whether the silence is so long that a whole heartbeat is missing.</summary>
    public readonly bool IsLate(TimeSpan silence, TimeSpan expected) =>
        expected > TimeSpan.Zero && silence.TotalSeconds > 2 * Math.Max(_mean, expected.TotalSeconds);

    /// <summary>
    /// Returns the suspicion level phi. Declaring the member failed is wrong with probability 0.1 at phi = 1, and 10^-8 at phi
    /// = 8.
    /// </summary>
    public readonly double Phi(TimeSpan silence, TimeSpan expected, TimeSpan pause)
    {
        double mean = Math.Max(_mean, expected.TotalSeconds) + pause.TotalSeconds;
        double y = (silence.TotalSeconds - mean) / Math.Max(Math.Sqrt(_variance), DeviationMin);
        double odds = y * (1.5976 + (0.070566 * y * y));

        // Computes log10(1 + e^odds) without overflowing when the member has been silent for a long time.
        return odds > 500 ? odds * Math.Log10(Math.E) : Math.Log10(1 + Math.Exp(odds));
    }
}

/// <summary>Controls when the failure detector declares a silent member lost before <c>run.silence-max</c> expires.</summary>
internal sealed record SuspicionOptions
{
    /// <summary>
    /// A member is declared lost when its suspicion level (phi) exceeds this threshold. With a threshold of 8, about one in
    /// 10^8 normal heartbeat intervals causes a false alarm. Zero disables the detector.
    /// </summary>
    public double PhiMax { get; init; } = 8;

    /// <summary>
    /// The acceptable pause between heartbeats, which allows for garbage collection, a busy machine or a retransmission.
    /// </summary>
    public TimeSpan PauseMin { get; init; } = TimeSpan.FromSeconds(3);
}
