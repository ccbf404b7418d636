namespace FedActors.Seed.State;

/// <summary>Tracks whether test scores of an ended run can still arrive.</summary>
internal sealed class ScoreWait(TimeProvider time)
{
    // A region never says that it has no scores.
    private static readonly TimeSpan ReportsMax = TimeSpan.FromSeconds(5);

    // A node gives a run's code this long after the run has ended.
    private static readonly TimeSpan LateMax = TimeSpan.FromMinutes(5);

    private volatile Func<TimeSpan?>? _measureWait;

    /// <summary>How long the released sites have been evaluating; null before the release, and once all have finished.</summary>
    public TimeSpan? Waited => _measureWait?.Invoke();

    /// <summary>Whether the scoring step has asked the sites to evaluate the exported model.</summary>
    public bool HasAsked { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the scoring step is waiting for those evaluations or for their sum.</summary>
    public bool IsSumming { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the run keeps its address for released sites that have not finished their evaluations.</summary>
    public bool AwaitsReports { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Returns how long to wait for sites whose last round included the scoring of a model.</summary>
    public static TimeSpan ChoosePatience(TimeSpan lastRound) => lastRound < LateMax / 2 ? ReportsMax + (2 * lastRound) : LateMax;

    /// <summary>Notes that the sites have been told of the run's end.</summary>
    /// <param name="haveEvaluated">Returns whether all of them have said that they have evaluated the model.</param>
    public void Release(Func<bool> haveEvaluated)
    {
        long began = time.GetTimestamp();
        _measureWait = () => HasAsked || haveEvaluated() ? null : time.GetElapsedTime(began);
    }

    /// <param name="hasSessions">Whether sites can be connected to the run.</param>
    public ScoreExpectation Expect(bool hasSessions)
    {
        if (_measureWait is null)
        {
            return hasSessions ? ScoreExpectation.MaskedSum : ScoreExpectation.Nothing;
        }

        return AwaitsReports || Waited < ReportsMax ? ScoreExpectation.Reports : ScoreExpectation.Nothing;
    }
}

/// <summary>The test scores that can still arrive.</summary>
internal enum ScoreExpectation
{
    Nothing,

    /// <summary>The run has not released its sites yet, so their scores may still be summed.</summary>
    MaskedSum,

    /// <summary>The released sites are evaluating the model, and report singly.</summary>
    Reports,
}
