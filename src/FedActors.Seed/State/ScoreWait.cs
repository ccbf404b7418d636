namespace FedActors.Seed.State;

/// <summary>Tracks whether test scores of an ended run can still arrive.</summary>
internal sealed class ScoreWait(TimeProvider time)
{
    // A node that does not poll for the run's steps never says that it has no scores.
    private static readonly TimeSpan ReportsMax = TimeSpan.FromSeconds(5);

    private volatile Func<bool>? _isEvaluating;

    /// <summary>Whether the scoring step has asked the sites to evaluate the exported model.</summary>
    public bool HasAsked { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the scoring step is waiting for those evaluations or for their sum.</summary>
    public bool IsSumming { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Notes that the sites have been told of the run's end.</summary>
    /// <param name="haveEvaluated">Returns whether all of them have said that they have evaluated the model.</param>
    public void Release(Func<bool> haveEvaluated)
    {
        long began = time.GetTimestamp();
        _isEvaluating = () => !HasAsked && time.GetElapsedTime(began) < ReportsMax && !haveEvaluated();
    }

    /// <param name="hasSessions">Whether sites can be connected to the run.</param>
    public ScoreExpectation Expect(bool hasSessions)
    {
        if (_isEvaluating is not { } isEvaluating)
        {
            return hasSessions ? ScoreExpectation.MaskedSum : ScoreExpectation.Nothing;
        }

        return isEvaluating() ? ScoreExpectation.Reports : ScoreExpectation.Nothing;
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
